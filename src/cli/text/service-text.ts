import { conditionOf } from '../../agent/client/calls/call-report.ts';
import type { SkillReport } from '../../agent/client/calls/call-report.ts';
import type { InstanceWithCalls } from '../../agent/client/calls/with-calls.ts';
import { durationText, wholeDurationText } from '../../core/quantity-text.ts';
import { sections, shareText, skillTable, troubleLines } from './call-text.ts';
import { tagsText } from './member-table.ts';
import { span, type StyledLine } from './paint.ts';
import { plainTable } from './plain-table.ts';
import { paragraph, shortened } from './width.ts';

/** Output of `hearsay services`: the servers, and then the skills with their calls. */
export function serviceLines(
  instances: readonly InstanceWithCalls[],
  columns: number,
  report: SkillReport,
): StyledLine[] {
  const { servers = [], skills = [] } = Object.groupBy(instances, ({ calls }) =>
    calls === undefined ? 'servers' : 'skills',
  );
  return sections(
    instances.length === 0 ? [[span('No instances are listed.')]] : serverTable(servers, columns),
    instanceTable(skills, columns),
    skillTable(report.skills, columns),
    report.skills.length > 0 ? troubleLines(report, columns) : [],
  );
}

function serverTable(instances: readonly InstanceWithCalls[], columns: number): StyledLine[] {
  const rows = instances.map(({ service, isHealthy, address, member, weight, load, tags }) => [
    shortened(service, Math.floor(columns / 5)),
    isHealthy ? 'healthy' : 'FAILING',
    address,
    shortened(member, Math.floor(columns / 5)),
    String(weight),
    String(Number(load.toFixed(2))),
    tagsText(tags) || '-',
  ]);
  const head = ['service', 'health', 'address', 'member', 'weight', 'load', 'tags'];
  return withNotes(plainTable(head, rows, columns), instances, columns);
}

function instanceTable(instances: readonly InstanceWithCalls[], columns: number): StyledLine[] {
  const rows = instances.map(({ service, isHealthy, member, weight, tags, calls }) => [
    shortened(service, Math.floor(columns / 6)),
    isHealthy ? HEALTH[calls ? conditionOf(calls) : 'unknown'] : 'FAILING',
    shortened(member, Math.floor(columns / 5)),
    calls ? shareText(calls.running, calls.slots) : '?',
    calls ? shareText(calls.failed, calls.recent) : '?',
    calls ? (calls.recent > 0 ? durationText(calls.medianMs) : '-') : '?',
    String(weight),
    tagsText(tags) || '-',
  ]);
  const head = ['skill', 'health', 'member', 'running', 'failed', 'median', 'weight', 'tags'];
  return withNotes(plainTable(head, rows, columns), instances, columns);
}

/** Says below each row why it fails. A table without rows is left out. */
function withNotes(
  table: readonly StyledLine[],
  instances: readonly InstanceWithCalls[],
  columns: number,
): StyledLine[] {
  const rows = instances.flatMap((instance, i) => [
    table[i + 1]!,
    ...notesOf(instance).flatMap((note) => paragraph('  ', note, columns)),
  ]);
  return rows.length > 0 ? [table[0]!, ...rows] : [];
}

function notesOf({ calls, why }: InstanceWithCalls): string[] {
  const { cancelled, hung, lastError, oldestRunningMs = 0, recent, waitsFor } = calls ?? {};
  return [
    why,
    hung && `${hung} hung: still running after the timeout`,
    oldestRunningMs >= LONG_MS &&
      `a call has been running for ${wholeDurationText(oldestRunningMs)}`,
    cancelled && `${cancelled} of its last ${recent} cancelled by the caller`,
    waitsFor && `its handlers are waiting for ${waitsFor}`,
    lastError && `last error, ${wholeDurationText(lastError.agoMs)} ago: ${lastError.text}`,
  ].filter((note) => typeof note === 'string');
}

/** The default timeout. Shorter calls would put a note below most rows. */
const LONG_MS = 10_000;
const HEALTH = {
  healthy: 'healthy',
  busy: 'busy',
  hung: 'HUNG',
  resting: 'RESTING',
  failing: 'FAILING',
  unknown: 'unknown',
};

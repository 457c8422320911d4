/** Output of `hearsay calls`, and the part of `hearsay services` that is about calls. */
import { totalOf, type CallReport, type OpenCall } from '../../agent/client/calls/call-report.ts';
import type { SkillCalls, SkillReport } from '../../agent/client/calls/call-report.ts';
import { troubleText, unansweredText } from '../../agent/client/calls/call-texts.ts';
import { countText } from '../../agent/client/status/phrases.ts';
import { durationText } from '../../core/quantity-text.ts';
import { span, type StyledLine } from './paint.ts';
import { plainTable } from './plain-table.ts';
import { COLUMNS_DEFAULT } from './screen.ts';
import { findingLines } from './status-text.ts';
import { shortened } from './width.ts';

/** @param columns Infinity for a pipe, which gets every row */
export function callLines(report: CallReport, columns: number): StyledLine[] {
  const { calls, hasMore, skills, unanswered } = report;
  const [waiting, started] = [true, false].map((isWaiting) =>
    calls
      .filter(({ state }) => (state === 'waiting') === isWaiting)
      .slice(0, columns === Infinity ? undefined : ROWS_MAX),
  );
  const rows = [...started!, ...waiting!].map((call) => callRow(call, columns));
  const head = ['skill', 'state', 'caller', 'instance', 'waited', 'running'];
  const none = unanswered.length > 0 ? 'No open calls were reported.' : 'No calls are open.';
  const table = rows.length > 0 ? plainTable(head, rows, columns) : [[span(none)]];
  if (rows.length < calls.length)
    table.push([
      span(`… ${countText(calls.length - rows.length)} newer calls: see --json`, 'faint'),
    ]);
  if (hasMore) table.push([span('… some members have more calls than they list', 'faint')]);
  const busy = skills.filter(
    ({ instances, troubles, waiting: count }) =>
      count + troubles.length + totalOf(instances, 'running') > 0,
  );
  return sections(table, skillTable(busy, columns), troubleLines(report, columns));
}

/** A row for each skill, with the figures of all its instances and callers. */
export function skillTable(skills: readonly SkillCalls[], columns: number): StyledLine[] {
  if (skills.length === 0) return [];
  const rows = skills.map(({ gaveUp, instances, name, oldestWaitMs, unreported, waiting }) => [
    shortened(name, Math.floor(columns / 4)),
    countText(instances.length + unreported.length),
    shareText(totalOf(instances, 'running'), totalOf(instances, 'slots')),
    countText(waiting),
    waiting > 0 ? durationText(oldestWaitMs) : '-',
    countText(gaveUp),
    shareText(totalOf(instances, 'failed'), totalOf(instances, 'recent')),
  ]);
  const head = ['skill', 'instances', 'running', 'waiting', 'oldest', 'gave up', 'failed'];
  return plainTable(head, rows, columns);
}

export function troubleLines({ skills, unanswered }: SkillReport, columns: number): StyledLine[] {
  return [
    ...skills.flatMap(({ name, troubles }) =>
      troubles.map((each) => ({ level: each.level, text: troubleText(name, each, 'en') })),
    ),
    ...unanswered.map((each) => ({
      level: 'warning' as const,
      text: unansweredText(each, 'en', NAMES_MAX),
    })),
  ].flatMap((finding) =>
    findingLines(finding, 'plain', columns === Infinity ? COLUMNS_DEFAULT : columns),
  );
}

/** `3/4`, or `-` if there is nothing to count. */
export function shareText(some: number, all: number): string {
  return all === 0 ? '-' : `${countText(some)}/${countText(all)}`;
}

/** Puts a blank line between those that aren't empty. */
export function sections(...all: (readonly StyledLine[])[]): StyledLine[] {
  return all.flatMap((lines) => (lines.length > 0 ? [[], ...lines] : [])).slice(1);
}

function callRow(call: OpenCall, columns: number): string[] {
  const { caller, instance, runningMs, skill, state, waitedMs } = call;
  const name = (text: string): string => shortened(text, Math.floor((columns - FIXED_COLUMNS) / 3));
  return [
    name(skill),
    state === 'hung' ? 'HUNG' : state,
    name(caller),
    name(instance ?? '-'),
    waitedMs === null ? '?' : durationText(waitedMs),
    runningMs === null ? '-' : durationText(runningMs),
  ];
}

/** Running and waiting calls each, so that both fit on a tall screen with the totals. */
const ROWS_MAX = 15;
/** The state, both times and the gaps. */
const FIXED_COLUMNS = 33;
/** A few lines. `--json` has all. */
const NAMES_MAX = 20;

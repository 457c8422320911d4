import type { SlotFigures } from '../../features/services/calls/report.ts';
import type { Access } from '../client/messages.ts';
import type { SkillReport } from '../client/calls/call-report.ts';

/** A role that can't make calls must not see payloads, and error messages often quote them. */
export function reportFor<R extends SkillReport>(role: Access['role'], report: R): R {
  if (role === 'write' || role === 'admin') return report;
  const skills = report.skills.map((skill) => ({
    ...skill,
    instances: skill.instances.map(withoutMessage),
    troubles: skill.troubles.map((one) => (one.type === 'failing' ? withoutMessage(one) : one)),
  }));
  return { ...report, skills };
}

function withoutMessage<T extends Pick<SlotFigures, 'lastError'>>(figures: T): T {
  const { lastError } = figures;
  if (lastError === undefined) return figures;
  return { ...figures, lastError: { ...lastError, text: lastError.kind || 'the handler threw' } };
}

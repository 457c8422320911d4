import type { SlotFigures } from '../../../features/services/calls/report.ts';
import type { ServiceInstance } from '../../../features/services/instance.ts';
import type { SkillReport } from './call-report.ts';

export interface InstanceWithCalls extends ServiceInstance {
  /** Only set for a skill. Null if its member hasn't reported the figures. */
  readonly calls?: SlotFigures | null;
}

/** Adds to each instance of a skill the figures that its member has reported. */
export function withCalls(
  instances: readonly ServiceInstance[],
  report: SkillReport | undefined,
): InstanceWithCalls[] {
  const bySkill = new Map(
    (report?.skills ?? []).map(({ instances: reported, name, unreported }) => [
      name,
      new Map<string, SlotFigures | null>([
        ...unreported.map((member) => [member, null] as const),
        ...reported.map(({ member, ...figures }) => [member, figures] as const),
      ]),
    ]),
  );
  return instances.map((instance) => {
    const calls = bySkill.get(instance.service)?.get(instance.member);
    return calls === undefined ? instance : { ...instance, calls };
  });
}

/** Random faults of a half-broken minority. All other nodes stay healthy. */
import type { ScenarioCheck, ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { DEFECTS, halfBrokenFaults, type HalfBrokenGroup } from './half-broken.ts';
import type { Choices, TimeSpan } from '../../basics/scenario-choices.ts';

export interface MinorityFaults {
  readonly faults: readonly ScenarioFault[];
  readonly check: ScenarioCheck & { readonly type: 'broken-minority' };
}

/** Breaks fewer than half of three or more nodes, in one to three groups. */
export function minorityFaults(
  choices: Choices,
  names: readonly string[],
  span: TimeSpan,
): MinorityFaults {
  const most = Math.ceil(names.length / 2) - 1;
  const count = choices.pick([1, most, choices.between(1, most), choices.between(1, most)]);
  const broken = choices.pickSome(names, count);
  const groupCount = Math.min(count, choices.pick([1, 1, 2, 3]));
  const groups = Array.from({ length: groupCount }, (_, group) => {
    const nodes = broken.filter((_name, i) => i % groupCount === group);
    return randomGroup(choices, nodes, names, span);
  });
  const isMarked = 3 * count <= names.length && groups.every(isSevere);
  return {
    faults: groups.flatMap(halfBrokenFaults).sort((a, b) => a.atMs - b.atMs),
    check: { type: 'broken-minority', broken, ...(isMarked && { markedAtMs: span[1] - 1_000 }) },
  };
}

/** Gives these nodes one defect, for all the time or now and then. */
export function randomGroup(
  choices: Choices,
  nodes: readonly string[],
  names: readonly string[],
  [earliestMs, untilMs]: TimeSpan,
): HalfBrokenGroup {
  const defect = choices.pick(DEFECTS);
  const reachEachOther = choices.chance(0.75);
  const rhythm = {
    brokenMs: choices.between(500, choices.pick([5_000, 20_000, 35_000])),
    workingMs: choices.between(200, choices.pick([1_000, 5_000, 20_000])),
  };
  return {
    defect,
    nodes,
    others: reachEachOther ? names.filter((name) => !nodes.includes(name)) : names,
    fromMs: earliestMs + choices.below(5_000),
    untilMs,
    rhythm: choices.chance(defect === 'lossy' ? 0.3 : 0.85) ? rhythm : undefined,
    loss: choices.between(30, 95) / 100,
    slowByMs: choices.between(200, 3_000),
  };
}

/** True if others suspect the group so often that it must be marked. */
function isSevere({ defect, loss = 1, rhythm, slowByMs = Infinity }: HalfBrokenGroup): boolean {
  if (defect === 'lossy' && loss < 0.8) return false;
  if (defect === 'slow' && slowByMs < 1_000) return false;
  return rhythm === undefined || rhythm.brokenMs >= 10_000;
}

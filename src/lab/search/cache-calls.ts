/** Calls of a cache on some nodes: a thin stream all the time, and bursts in which calls race. */
import type { ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';
import type { Choices } from './scenario-choices.ts';

export function cacheCalls(choices: Choices, options: ProgramOptions): ScenarioFault[] {
  const { faults, fromMs, names, untilMs } = options;
  const nodes = choices.pickSome(names, choices.between(2, USERS_MAX));
  const call = (node: string, atMs: number, argument: string): ScenarioFault => {
    return { atMs: Math.max(fromMs, atMs), type: 'command', node, command: 'cache', argument };
  };
  const streams = nodes.flatMap((node) => {
    const atMs = choices.chance(0.7) ? fromMs : choices.between(fromMs, untilMs);
    return [
      call(node, atMs, `60,${choices.pick([0, 5, 20])}%@${untilMs - atMs}`),
      call(node, untilMs, `20,0%@${CACHE_CALM_MS}`),
    ];
  });
  const times = choices.pickSome(faults, BURSTS).map(({ atMs }) => atMs);
  const bursts = [choices.between(fromMs, untilMs), ...times].flatMap((atMs) => {
    const spanMs = choices.pick([20, 300, 3000]);
    const startMs = atMs - choices.below(spanMs);
    return nodes.map((node) => call(node, startMs, `12,${choices.pick([0, 30])}%@${spanMs}`));
  });
  return [...streams, ...bursts];
}

/** Time after the faults with only reads, which find the old values that are left. */
export const CACHE_CALM_MS = 22_000;
/** Each one syncs with all members every second, which takes most of the time of a run. */
const USERS_MAX = 5;
const BURSTS = 2;

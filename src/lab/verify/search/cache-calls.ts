/** Calls of a cache on some nodes: a thin stream all the time, and bursts in which calls race. */
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';
import { restartOf } from './node-faults.ts';
import type { Choices, ScenarioChoices } from '../../basics/scenario-choices.ts';

type Call = Extract<ScenarioFault, { type: 'command' }>;

/** @param hasReaders true if most other nodes read as well, so that members relay ages */
export function cacheCalls(
  choices: Choices,
  options: ProgramOptions,
  hasReaders = false,
): ScenarioFault[] {
  const { faults, fromMs, names, untilMs } = options;
  const nodes = choices.pickSome(names, choices.between(2, USERS_MAX));
  const habit = choices.chance(SICKLY_SHARE) ? '!' : '';
  const call = (node: string, atMs: number, calls: string): Call => {
    const argument = calls + habit;
    return { atMs: Math.max(fromMs, atMs), type: 'command', node, command: 'cache', argument };
  };
  const streams = nodes.flatMap((node) => {
    const atMs = choices.chance(0.7) ? fromMs : choices.between(fromMs, untilMs);
    return [
      call(node, atMs, `60,${choices.pick([0, 5, 20])}%@${untilMs - atMs}`),
      call(node, untilMs, `20,0%@${CACHE_CALM_MS}`),
    ];
  });
  const leaves = faults.filter((one) => one.type === 'command' && one.command === 'leave');
  const near = [...choices.pickSome(faults, BURSTS), ...leaves.slice(0, BURSTS)];
  const times = near.map(({ atMs }) => atMs);
  const bursts = [choices.between(fromMs, untilMs), ...times].flatMap((atMs) => {
    const spanMs = choices.pick([20, 300, 3000]);
    const startMs = atMs - choices.below(spanMs);
    return nodes.map((node) => call(node, startMs, `12,${choices.pick([0, 30])}%@${spanMs}`));
  });
  const readers = hasReaders
    ? names.filter((node) => !nodes.includes(node) && choices.chance(READERS_SHARE))
    : [];
  const reads = readers.map((node) =>
    call(node, fromMs, `60,0%@${untilMs + CACHE_CALM_MS - fromMs}`),
  );
  const calls = [...streams, ...bursts, ...reads];
  if (!choices.chance(VERSIONS_SHARE)) return calls;
  const newer = nodes.filter(() => choices.chance(0.5));
  return calls.map((one) =>
    newer.includes(one.node) ? { ...one, argument: `${one.argument}v2` } : one,
  );
}

/** Members that leave amid invalidations, alone or together, and start again. */
export function cacheDeploys(choices: ScenarioChoices): ScenarioFault[] {
  return Array.from({ length: choices.below(DEPLOYS_MAX + 1) }, () => {
    const atMs = choices.between(choices.fromMs, choices.untilMs - RESTART_MS);
    const leaving = choices.pickSome(choices.names, choices.pick([1, 1, 2]));
    return leaving.flatMap((node): ScenarioFault[] => [
      { atMs: atMs + choices.pick([0, 20]), type: 'command', node, command: 'leave' },
      { atMs: atMs + RESTART_MS, ...restartOf(choices, node) },
    ]);
  }).flat();
}

/** Time after the faults with only reads, which find the old values that are left. */
export const CACHE_CALM_MS = 22_000;
/** Nodes that also write. The syncs of each take most of the time of a run. */
const USERS_MAX = 5;
/** The rest have no cache, so they are asked directly. */
const READERS_SHARE = 0.9;
const BURSTS = 2;
/** Fraction of scenarios in which some nodes have another version of the cache. */
const VERSIONS_SHARE = 0.25;
/** Fraction of scenarios in which loads fail or hang for long. */
const SICKLY_SHARE = 0.5;
const DEPLOYS_MAX = 2;
/** Most leaves have ended by then. The others end like a crash. */
const RESTART_MS = 4000;

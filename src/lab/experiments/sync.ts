/** What it costs two nodes to find and exchange their differences, by strategy. */
import type { Experiment, ExperimentHost } from '../runner/experiment.ts';
import { choice, refuse, toggle, whole } from '../basics/parameter.ts';
import type { SyncMode } from '../studies/state/strategies/strategy.ts';
import { SYNC_STRATEGIES, SyncTrial } from '../studies/state/sync.ts';
import type { SyncResult, SyncStrategy, SyncWay } from '../studies/state/sync.ts';
import { median, sorted } from '../basics/statistics.ts';

export interface SyncSetting {
  readonly facts: number;
  readonly differences: number;
  readonly owners: number;
  readonly mode: SyncMode;
  readonly strategy: SyncStrategy | 'all';
  readonly freeTrips?: boolean;
}

export interface MeasuredSync extends SyncResult {
  /** CPU time of both nodes together, as the median of several sessions. */
  readonly cpuMs: number;
}

const FACTS_MAX = 1_000_000;
/** Sessions that measure the CPU time, limited by their total time. */
const SESSIONS = 20;
const SESSIONS_MS_MAX = 2000;

export const sync: Experiment<SyncSetting, MeasuredSync[]> = {
  parameters: {
    facts: whole('entries on each side', [0, FACTS_MAX], [10_000]),
    differences: whole('entries that only one side has', [0, 2 * FACTS_MAX], [10]),
    owners: whole('nodes that own the entries', [2, 100_000], [100]),
    mode: choice('direction', ['push', 'pull', 'push-pull'], ['push-pull']),
    strategy: choice('how to find differences', [...SYNC_STRATEGIES, 'all'], ['all']),
    freeTrips: toggle('send one symbol per round trip (rateless only)'),
  },
  runs: 1,
  measures: { bytes: 0, factBytes: 0, messages: 1, roundTrips: 1, symbols: 1, cpuMs: 1 },
  by: ['strategy'],
  isTimed: true,
  run(setting, host) {
    const trial = new SyncTrial(setting);
    return waysOf(setting).map((way) => measure(trial, way, host));
  },
  cost: ({ facts, strategy }) => ({
    ms: 1 + 0.01 * facts * (strategy === 'all' ? SYNC_STRATEGIES.length : 1),
    bytes: 500 * facts,
  }),
  complete(setting) {
    const { differences, facts, strategy } = setting;
    if (differences > 2 * facts)
      refuse(`differences: expected at most ${2 * facts}, which is twice --facts`);
    if (waysOf(setting).length > 0) return setting;
    return refuse(`mode: ${strategy} does not support push, only pull and push-pull`);
  },
};

/** Only strategies that send everything can push, because the others must ask first. */
function waysOf({ freeTrips: isTripFree, mode, strategy: wanted }: SyncSetting): SyncWay[] {
  return (mode === 'push' ? (['full', 'memberlist'] as const) : SYNC_STRATEGIES)
    .filter((strategy) => wanted === 'all' || strategy === wanted)
    .map((strategy) => ({ strategy, mode, isTripFree }));
}

function measure(trial: SyncTrial, way: SyncWay, host: ExperimentHost): MeasuredSync {
  const times: number[] = [];
  const timed = (session: () => void): void => {
    const before = host.cpuMs();
    session();
    times.push(host.cpuMs() - before);
  };
  const endMs = host.cpuMs() + SESSIONS_MS_MAX;
  const result = trial.run(way, timed);
  while (times.length < SESSIONS && host.cpuMs() < endMs) trial.run(way, timed);
  return { ...result, cpuMs: median(sorted(times)) };
}

/**
 * Gossip against a quorum, in one partition. Each second, a node of each side writes to the shared
 * map and asks for a free lock. A write is done when all nodes in reach have it.
 */
import { runningProcesses, withLocks } from '../designs/hearsay/audits/lock-audit.ts';
import { mean, median, milliseconds, sorted } from '../basics/statistics.ts';
import type {
  HearsaySimulation,
  HearsaySimulationHost,
} from '../designs/hearsay/hearsay-simulation.ts';
import { hearsayAdapter } from '../designs/hearsay.ts';
import { convergedCluster, type ClusterOptions, type ClusterSetting } from './converged-cluster.ts';
import type { Experiment } from '../runner/experiment.ts';
import { LOSS, refuse, sizes, whole } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';

/** The second at which each phase ends. */
export const QUORUM_PHASES = { before: 10, apart: 40, after: 60 } as const;

export type QuorumAttempt = {
  readonly seed: number;
  readonly second: number;
  readonly phase: keyof typeof QUORUM_PHASES;
  readonly side: 'majority' | 'minority';
  readonly operation: 'map' | 'lock';
  /** Null if it was not done within half a second. */
  delayMs: number | null;
  /** Messages of the operation's protocol in that half second, from all nodes in reach. */
  messages: number;
  /** Of a write: true if all nodes have it at the end. */
  isEverywhere: boolean | null;
  /** Of a write during the partition: the time from the heal until all nodes have it. */
  afterHealMs: number | null;
};

type Split = {
  /** Number of nodes that are cut off. Default: all but the smallest majority. */
  readonly cutOff?: number;
};

export const quorum: Experiment<ClusterSetting & Split, QuorumAttempt[]> = {
  parameters: {
    nodes: sizes(3, 5, [5]),
    loss: LOSS,
    cpu: CPU,
    cutOff: whole('nodes that are cut off; 1 is like the last survivor', [1, 2]),
  },
  runs: 5,
  measures: { done: 0, delayMs: 0, messages: 1, everywhere: 0, afterHealMs: 0 },
  by: ['when', 'operation'],
  run: measureQuorum,
  cost: () => ({ ms: 300, bytes: 0 }),
  complete: (setting) =>
    2 * (setting.cutOff ?? 0) < setting.nodes
      ? setting
      : refuse('cutOff: expected fewer than half of the nodes'),
  samples(all) {
    const whenOf = ({ phase, side }: QuorumAttempt): string => (phase === 'apart' ? side : phase);
    return Array.from(Map.groupBy(all, (one) => whenOf(one) + one.operation).values(), (same) => {
      const delays = sorted(same.flatMap(({ delayMs }) => delayMs ?? []));
      const isWrite = same[0]!.operation === 'map';
      const arrivals = same.flatMap(({ afterHealMs }) => afterHealMs ?? []);
      return {
        when: whenOf(same[0]!),
        operation: same[0]!.operation,
        done: (100 * delays.length) / same.length,
        delayMs: delays.length > 0 ? median(delays) : null,
        messages: mean(same.map(({ messages }) => messages)),
        everywhere: isWrite ? 100 * mean(same.map((one) => Number(one.isEverywhere))) : null,
        afterHealMs: arrivals.length === same.length ? Math.max(...arrivals) : null,
      };
    });
  },
};

export function measureQuorum(options: ClusterOptions & Split): QuorumAttempt[] {
  const { nodes, seed, cutOff = (nodes - 1) >> 1 } = options;
  const run = convergedCluster(hearsayAdapter, options);
  for (const host of run.hosts) {
    withLocks(host, (locks, env) => locks.start(env, { list: runningProcesses(run) }));
    host.call(({ data }, env) => data.mapSet(env, host.name, VALUE));
  }
  run.run(WARM_UP_MS);
  // The seed decides on which side the leader is.
  const turn = run.hosts.map((_, i) => run.host((i + seed) % nodes));
  const sides = {
    majority: turn.slice(0, -cutOff),
    minority: turn.slice(-cutOff),
  };
  const attempts: QuorumAttempt[] = [];
  const { before, apart, after } = QUORUM_PHASES;
  for (let second = 0; second < after; second++) {
    if (second === before)
      run.apply({ type: 'partition', groups: [sides.minority.map(({ name }) => name)] });
    if (second === apart) heal(run, attempts);
    const phase = second < before ? 'before' : second < apart ? 'apart' : 'after';
    for (const side of ['majority', 'minority'] as const) {
      const host = sides[side][second % sides[side].length]!;
      const results = tryBoth(
        run,
        host,
        phase === 'apart' ? sides[side] : turn,
        attempts.length + 1,
      );
      for (const operation of ['map', 'lock'] as const)
        attempts.push({
          seed,
          second,
          phase,
          side,
          operation,
          ...results[operation],
          isEverywhere: null,
          afterHealMs: null,
        });
    }
  }
  run.run(WARM_UP_MS);
  for (const [i, attempt] of attempts.entries())
    if (attempt.operation === 'map') attempt.isEverywhere = haveKey(turn, String(i + 1));
  return attempts;
}

/** Ends the partition, and notes when each write from that time has reached all nodes. */
function heal(run: HearsaySimulation, attempts: readonly QuorumAttempt[]): void {
  const healMs = run.elapsedMs;
  const pending = new Map(
    attempts.flatMap((one, i) =>
      one.phase === 'apart' && one.operation === 'map' ? [[String(i + 1), one] as const] : [],
    ),
  );
  run.apply({ type: 'heal' });
  run.on((_, { type }) => {
    if (type !== 'map-changed') return;
    for (const [key, attempt] of pending) {
      if (!haveKey(run.hosts, key)) continue;
      attempt.afterHealMs = milliseconds(run.elapsedMs - healMs);
      pending.delete(key);
    }
  });
}

type Results = Record<QuorumAttempt['operation'], Pick<QuorumAttempt, 'delayMs' | 'messages'>>;

function tryBoth(
  run: HearsaySimulation,
  host: HearsaySimulationHost,
  inReach: readonly HearsaySimulationHost[],
  id: number,
): Results {
  const [name, fromMs] = [String(id), run.elapsedMs];
  const { map, lock }: Results = {
    map: { delayMs: null, messages: 0 },
    lock: { delayMs: null, messages: 0 },
  };
  run.observeMessages({
    handleSend(message, _bytes, node) {
      if (!inReach.includes(run.host(node))) return;
      for (const type of typesIn(message)) {
        if (type.startsWith('data-')) map.messages++;
        else if (type.startsWith('lock-')) lock.messages++;
      }
    },
    handleReceipt() {},
  });
  const release = (): void => withLocks(host, (locks, env) => locks.release(env, id));
  const stop = run.on((_, event) => {
    const delayMs = milliseconds(run.elapsedMs - fromMs);
    if (event.type === 'map-changed' && haveKey(inReach, name)) map.delayMs ??= delayMs;
    if (event.type !== 'lock-granted' || event.id !== id) return;
    lock.delayMs = delayMs;
    run.after(0, release);
  });
  host.call(({ data }, env) => data.mapSet(env, name, VALUE));
  withLocks(host, (locks, env) => locks.acquire(env, { id, names: [name] }));
  run.run(ATTEMPT_MS);
  stop();
  if (lock.delayMs === null) release();
  return { map, lock };
}

/** A batch of a channel has several messages. */
function typesIn(message: unknown): string[] {
  const { type = '', messages } = Object(message) as { type?: string; messages?: unknown[] };
  return messages?.flatMap(typesIn) ?? [type];
}

function haveKey(hosts: readonly HearsaySimulationHost[], key: string): boolean {
  return hosts.every(({ protocol }) => protocol.data.mapGet(key) !== undefined);
}

/** Longer than the choice of voters, and than two comparisons of the map. */
const WARM_UP_MS = 60_000;
const ATTEMPT_MS = 500;
const VALUE = { kind: 'bytes', bytes: new Uint8Array(8) } as const;

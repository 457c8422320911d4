import { expect, test } from 'vitest';
import { mean } from '../basics/statistics.ts';
import { DESIGN_NAMES, openTrial } from '../designs/trial.ts';
import { measureClusters } from './clusters.ts';
import { exchangeRounds } from './exchange.ts';
import { spreadBlock } from './fabric.ts';
import { load } from './load.ts';
import { measureQuorum, type QuorumAttempt } from './quorum.ts';
import { measureRedis } from './redis.ts';

const base = { loss: 0, seed: 1 };

test.for([
  ['push', 1, 12.41],
  ['pull', 2, 9.92],
  ['push-pull', 3, 6.59],
] as const)(
  '%s takes %i messages, and %d rounds for an entry, as a rumor does',
  ([mode, messages, expected]) => {
    const rounds = exchangeRounds({ ...base, mode, nodes: 100 });
    expect(rounds[1]).toMatchObject({ exchangeMessages: messages, messages });
    const all = Array.from({ length: 20 }, (_, seed) =>
      exchangeRounds({ loss: 0, seed, mode, nodes: 100 }),
    ).flat();
    expect(all.reduce((sum, { known }) => sum + 1 - known, 0) / 20).toBeCloseTo(expected, 0);
    expect(rounds.at(-1)!.known).toBe(1);
    expect(exchangeRounds({ ...base, mode, nodes: 100, loss: 0.4 }).length).toBeGreaterThan(
      rounds.length,
    );
  },
);

test.for([1, 2, 3, 4, 5])(
  'in a partition both sides write, and only one locks: seed %i',
  (seed) => {
    const attempts = measureQuorum({ ...base, nodes: 5, seed });
    const failing = (some: QuorumAttempt[]) =>
      new Set(
        some.filter(({ delayMs }) => delayMs === null).map((one) => `${one.side} ${one.operation}`),
      );
    expect(failing(attempts.filter(({ second }) => second < 10 || second > 55))).toEqual(new Set());
    const apart = attempts.filter(({ phase }) => phase === 'apart');
    expect(failing(apart.filter(({ second }) => second > 30))).toEqual(new Set(['minority lock']));
    const locked = apart.filter(
      ({ operation, delayMs }) => operation === 'lock' && delayMs !== null,
    );
    expect(new Set(locked.map(({ side }) => side))).toEqual(new Set(['majority']));
    expect(attempts.filter(({ isEverywhere }) => isEverywhere)).toHaveLength(attempts.length / 2);
    expect(attempts[0]!.messages).toBeGreaterThanOrEqual(4);
  },
);

test('a failover of Redis takes its steps in order, after the timeout', () => {
  const times = measureRedis({ ...base, nodes: 7, timeoutMs: 3000 });
  const { slotKnownMs, suspectedMs, failedMs, promotedMs, replicaKnownMs } = times;
  const steps = [1, slotKnownMs, 2900, suspectedMs, failedMs, promotedMs, replicaKnownMs, 8000];
  expect(steps).toEqual(steps.toSorted((a, b) => a! - b!));
});

test('the push of Fabric misses as many peers as "infect and die" predicts', () => {
  const arrivals = [1, 2, 3, 4].flatMap((seed) =>
    spreadBlock({ ...base, nodes: 60, fanout: 2, seed }),
  );
  // The share s that is missed solves s = exp(−2 (1 − s)).
  expect(mean(arrivals.map(({ by }) => Number(by === 'pull')))).toBeCloseTo(0.203, 1);
  expect(arrivals.filter(({ by }) => by === null)).toEqual([]);
});

test('several clusters divide state and its traffic, but not the idle traffic', () => {
  const [one, four] = [1, 4].map((clusters) => measureClusters({ ...base, nodes: 40, clusters }));
  expect(one!.stateBytes / four!.stateBytes).toBeCloseTo(4, 1);
  expect(one!.writingBytesPerSecond).toBeGreaterThan(2 * four!.writingBytesPerSecond);
  expect(one!.idleBytesPerSecond / four!.idleBytesPerSecond).toBeCloseTo(1, 0);
});

test.for(DESIGN_NAMES)('%s: the load is that of a long idle run', (design) => {
  const setting = { ...base, design, nodes: design === 'serf' || design === 'hearsay' ? 130 : 20 };
  const trial = openTrial({ ...setting, start: 'converged' });
  const bytesAt = (ms: number) => (trial.runUntil(ms), trial.counters.bytes / setting.nodes);
  const [from, to] = [bytesAt(120_000), bytesAt(480_000)];
  const { bytesPerNodePerSecond } = load.run(setting, { cpuMs: () => 0 });
  expect(bytesPerNodePerSecond / ((to - from) / 360)).toBeCloseTo(1, 1);
});

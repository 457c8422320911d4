/** More callers than a leader with 1 % of a core can serve at the usual pace. */
import { expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../../../cluster/cluster.ts';
import { memoryReferee, World } from '../../../entries/testing.ts';

const MEMBERS = 30;

/** From now on, each member counts under one of the locks, and then sleeps for a second. */
async function crowd(decider: 'voters' | 'referee', locks: number) {
  const world = new World({ cpu: {} });
  onTestFinished(() => world.close());
  const clusters: Cluster[] = [];
  const counts: { member: number; value: string }[] = [];
  const choice =
    decider === 'voters'
      ? { seeds: ['m0', 'm1', 'm2'] }
      : { seeds: ['m0'], referee: memoryReferee() };
  for (let member = 0; member < MEMBERS; member++) {
    world.start(`m${member}`, async (io) => {
      const options = { name: `m${member}`, bind: '0.0.0.0:7946', insecure: true, retry: true };
      const cluster = (clusters[member] = await io.joinCluster({ ...options, ...choice }));
      const key = `count${member % locks}`;
      const count = async (): Promise<void> => {
        const next = (cluster.map.get<number>(key) ?? 0) + 1;
        await cluster.map.set(key, next);
        counts.push({ member, value: `${key} ${next}` });
      };
      await io.sleep(20_000 - world.elapsedMs);
      for (; ; await io.sleep(1000)) await cluster.lock(key, count).catch(() => {});
    });
  }
  await world.run(20_000);
  const throttle = (quota: number): void => {
    for (const { name } of world.processes) world.throttle(name, quota);
  };
  return { world, clusters, counts, throttle };
}

test.for([
  ['voters', 1, 35],
  ['referee', 1, 35],
  ['voters', MEMBERS, 250],
  ['referee', MEMBERS, 250],
] as const)('with %s, 30 throttled members keep counting under %i locks', async (row) => {
  const [decider, locks, countsMin] = row;
  const { world, counts, throttle } = await crowd(decider, locks);
  throttle(0.01);
  await world.run(120_000);
  expect(counts.length).toBeGreaterThan(countsMin);
  expect(new Set(counts.map(({ member }) => member)).size).toBeGreaterThanOrEqual(MEMBERS - 2);
  expect(new Set(counts.map(({ value }) => value)).size).toBe(counts.length);
});

test('soon after an overload, a lost leader is replaced as fast as without one', async () => {
  const pauseMs = async (quota: number): Promise<number> => {
    const { world, clusters, throttle } = await crowd('voters', 1);
    await world.run(15_000);
    throttle(quota);
    await world.run(20_000);
    throttle(1);
    await world.run(10_000);
    const [other, fromMs] = [clusters.at(-1)!, world.elapsedMs];
    world.powerOff(other.lockStatus.leader!);
    await world.until(other.lock('free', () => {}));
    return world.elapsedMs - fromMs;
  };
  // The moment of the next poll is random.
  expect(await pauseMs(0.01)).toBeLessThan((await pauseMs(1)) + 600);
});

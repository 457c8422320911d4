import { expect, test } from 'vitest';
import { SimulatedWorld } from '../../../test/support/simulated-world.ts';
import { Cluster } from '../cluster.ts';
import type { ResolvedSeeds } from '../platform.ts';

const [OWN, OTHER] = ['10.0.0.1:7946', '10.0.0.2:7946'];

/** A node that uses discovery through the name `peers`. */
function discovering(answer: () => Promise<Partial<ResolvedSeeds>> | Partial<ResolvedSeeds>) {
  const world = new SimulatedWorld();
  const dns = { answer, questions: 0 };
  const resolve = async (): Promise<ResolvedSeeds> => {
    dns.questions++;
    return { addresses: [], unresolved: [], ...(await dns.answer()) };
  };
  const platform = { ...world.platform('a', OWN), isDiscovering: true, resolve };
  const options = { name: 'a', seeds: ['peers'], tags: {}, joinTimeoutMs: 10_000, retry: false };
  return { world, dns, cluster: new Cluster(platform, options) };
}

const failure = (hasFailed: boolean) => ({ unresolved: [{ seed: 'peers', why: '', hasFailed }] });

test('lookups become rare, are frequent again after a change, and end with the node', async () => {
  const { cluster, dns, world } = discovering(() => ({ addresses: [OWN] }));
  const questionsIn = async (ms: number): Promise<number> => {
    dns.questions = 0;
    await world.run(ms);
    return dns.questions;
  };
  void cluster.join();
  expect(await questionsIn(2000)).toBeGreaterThan(5);
  await questionsIn(100_000);
  expect(await questionsIn(100_000)).toBeLessThan(15);
  dns.answer = () => ({ addresses: [OWN, OTHER] });
  expect(await questionsIn(20_000)).toBeGreaterThan(15);
  await world.until(cluster.leave());
  expect(await questionsIn(60_000)).toBe(0);
});

test('a stranger is contacted until it is a member, although the answer stays', async () => {
  const { cluster, world } = discovering(() => ({ addresses: [OWN, OTHER] }));
  await world.until(cluster.join());
  await world.run(10_000);
  await world.until(world.cluster('b', {}, OTHER).join());
  await world.run(5000);
  expect(cluster.members.size).toBe(2);
});

test.for([
  ['times out', () => failure(true)],
  ['hangs', async () => new Promise<never>(() => {})],
] as const)('the map is unavailable while the lookup %s', async ([, answer]) => {
  const { cluster, dns, world } = discovering(answer);
  await world.until(cluster.join(), 3000);
  await world.run(30_000);
  expect(() => cluster.map.size).toThrow('no answer from the lookup of peers');
  expect(dns.questions).toBeLessThan(50);
});

test('a name that does not exist is an answer', async () => {
  const { cluster, dns, world } = discovering(() => failure(true));
  await world.until(cluster.join());
  dns.answer = () => failure(false);
  await world.until(cluster.synced, 5000);
  expect(cluster.map.size).toBe(0);
});

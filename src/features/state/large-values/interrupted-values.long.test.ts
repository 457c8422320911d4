/** Large values whose transfer is interrupted, refused or overtaken. Confirmed values must last. */
import { expect, test } from 'vitest';
import { lockCluster, worldCluster } from '../../../../test/support/world-cluster.ts';
import type { Cluster, World } from '../../../entries/testing.ts';

const network = { bandwidth: { bitsPerSecond: 20e6 } };
const version = (number: number, bytes: number) => new Uint8Array(bytes).fill(number);
const versionAt = ({ map }: Cluster, key = 'k') => map.get<Uint8Array>(key)?.[0];

function warningsOf({ log }: World, pattern: RegExp): string[] {
  return log.filter(({ level, text }) => level === 'warn' && pattern.test(text)).map((l) => l.text);
}

async function join(world: World, name: string, seeds: string[]): Promise<Cluster> {
  let synced: Cluster | undefined;
  world.start(name, async ({ joinCluster }) => {
    const cluster = await joinCluster({ name, seeds });
    await cluster.synced;
    synced = cluster;
  });
  await world.until(() => synced !== undefined);
  return synced!;
}

test.for([5, 50, 300])('a deploy keeps a key whose writer crashed after %i ms', async (ms) => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], {}, { network });
  await settle(nodes.a.map.set('k', version(1, 1000)));
  void nodes.a.map.set('k', version(2, 1e6));
  await world.run(ms);
  world.crash('a');
  const d = await join(world, 'd', ['b', 'c']);
  await world.stop('b');
  await world.stop('c');
  expect(versionAt(await join(world, 'e', [d.name]))).toBe(1);
});

test('a holder that is cut off from a new value does not read the old one', async () => {
  const { nodes, settle, world } = await lockCluster('voters');
  await settle(nodes.c.lock('k', () => nodes.c.map.set('k', version(1, 10))));
  world.bandwidth(1e6, 'c');
  await settle(nodes.a.lock('k', () => nodes.a.map.set('k', version(2, 500_000))));
  const read = nodes.c.lock('k', () => versionAt(nodes.c)).catch(({ code }) => code);
  await world.run(1000);
  world.partition([['c']], { mode: 'reject' });
  await world.run(4000);
  world.heal();
  expect([2, 'MAP_UNAVAILABLE', 'LOCK_LOST']).toContain(await world.until(read));
  await world.until(() => versionAt(nodes.c) === 2);
});

test("a dead writer's entry neither delays a lock nor hides its key", async () => {
  const { nodes, settle, world } = await lockCluster('voters');
  await settle(nodes.a.map.set('k', version(1, 1000)));
  world.bandwidth(1e6, 'a');
  void nodes.a.map.set('k', version(2, 1e6));
  await world.run(100);
  const read = settle(nodes.c.lock('k', () => versionAt(nodes.c)));
  world.at(world.elapsedMs + 100, () => world.crash('a'));
  await read;
  await world.run(3000);
  const startMs = world.elapsedMs;
  expect(await settle(nodes.c.lock('k', () => versionAt(nodes.c)))).toEqual([1]);
  expect(world.elapsedMs - startMs).toBeLessThan(3000);
});

test('a first sync whose source crashes before its values arrive copies from another', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b'], {}, { network });
  await settle(nodes.a.map.set('k', version(1, 1e6)));
  world.at(world.elapsedMs + 100, () => world.powerOff('a'));
  expect(versionAt(await join(world, 'new', ['a']))).toBe(1);
});

test('a first sync waits for the values of its only source, which is cut off', async () => {
  const { nodes, settle, world } = await worldCluster(['a'], {}, { network });
  await settle(nodes.a.map.set('k', version(1, 1e6)));
  world.at(world.elapsedMs + 100, () => world.partition([['a']]));
  world.at(world.elapsedMs + 25_000, () => world.heal());
  expect(versionAt(await join(world, 'new', ['a']))).toBe(1);
});

test('a new member gets a confirmed value that its seed is still fetching', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], {}, { network });
  world.bandwidth(4e6, 'c');
  await settle(nodes.a.map.set('k', version(1, 1e6)));
  expect(versionAt(await join(world, 'new', ['c']))).toBe(1);
});

test('a first sync on a slow link spends it on values, not on repeated entries', async () => {
  const { nodes, settle, world } = await worldCluster(['a']);
  const keys = Array.from({ length: 2000 }, (_, i) => `k${i}`);
  await settle(...keys.map((key) => nodes.a.map.set(key, key.padEnd(600))));
  world.bandwidth(256_000);
  const before = world.counts.counters.bytes;
  expect((await join(world, 'new', ['a'])).map.size).toBe(2000);
  expect(world.counts.counters.bytes - before).toBeLessThan(4 * 2000 * 600);
});

test('a download keeps its chunks while its source pauses again and again', async () => {
  const { nodes, world } = await worldCluster(['a', 'b'], {}, { network });
  world.bandwidth(2e6);
  nodes.a.state.set('k', version(1, 2e6));
  for (let i = 0; i < 6; i++) {
    await world.run(5000);
    world.pause('a');
    await world.run(7000);
    world.resume('a');
  }
  expect(nodes.b.stateOf('a').has('k')).toBe(true);
});

test.for([1, 2, 3])('a slow holder reads no old value after the leader left, %i', async (seed) => {
  const options = { name: undefined, seeds: undefined };
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], options, { seed });
  await settle(nodes.a.lock('k', () => nodes.a.map.set('k', version(1, 10))));
  const names = ['a', 'b', 'c'] as const;
  const leader = names.find((name) => nodes[name].name === nodes.a.lockStatus.leader)!;
  const slow = names.filter((name) => name !== leader)[seed % 2]!;
  world.bandwidth(5e6, slow);
  await settle(nodes[leader].lock('k', () => nodes[leader].map.set('k', version(2, 2e6))));
  void nodes[leader].leave();
  const [read] = await settle(nodes[slow].lock('k', () => versionAt(nodes[slow])));
  expect([2, 'MAP_UNAVAILABLE']).toContain(read);
});

test('a newer entry that nobody delivers does not hide an older one', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], {}, { network });
  world.pause('c');
  await settle(nodes.a.map.set('k', version(1, 300_000)));
  void nodes.a.map.set('k', version(2, 2e6));
  await world.run(50);
  world.crash('a');
  world.resume('c');
  await world.run(15_000);
  expect([versionAt(nodes.b), versionAt(nodes.c)]).toEqual([1, 1]);
});

test('a thousand entries whose writer has gone are dropped with a warning', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], {}, { network });
  const keys = Array.from({ length: 1000 }, (_, i) => `k${i}`);
  await settle(...keys.map((key) => nodes.a.map.set(key, version(1, 1))));
  const large = version(2, 70_000);
  world.bandwidth(2e6, 'a');
  for (const key of keys) void nodes.a.map.set(key, large.subarray(0, 69_000 + keys.indexOf(key)));
  await world.until(() => nodes.b.load.parts['keys waiting for values']! > 990);
  world.crash('a');
  await world.run(60_000);
  expect(nodes.b.load.parts['keys waiting for values']).toBe(0);
  expect(keys.filter((key) => versionAt(nodes.b, key) === 1).length).toBeGreaterThan(990);
  expect(nodes.b.map.size).toBe(1000);
  expect(warningsOf(world, /cannot fetch the new value of map key k\d+ /)).toHaveLength(2);
});

test('a key that changes faster than it is fetched advances, within the memory limit', async () => {
  const tuning = { valuesBytesMax: 4e6 };
  const slow = { network: { bandwidth: { bitsPerSecond: 4e6 } } };
  const { nodes, world } = await worldCluster(['a', 'b', 'c'], { tuning }, slow);
  const seen = new Set<number | undefined>();
  for (let i = 1; i <= 160; i++) {
    nodes.a.map.set('k', version(i, 250_000)).catch(() => {});
    await world.run(250);
    if (i > 10) seen.add(versionAt(nodes.b));
    for (const { load } of Object.values(nodes))
      expect(load.parts['bytes of large values']).toBeLessThanOrEqual(4e6);
  }
  expect(seen).not.toContain(undefined);
  expect(seen.size).toBeGreaterThan(20);
  expect(warningsOf(world, /map key k changes faster/)).toHaveLength(2);
  await world.run(5000);
  expect(versionAt(nodes.b)).toBe(160);
});

test('a 16 MB value that keeps being replaced stays readable, in bounded memory', async () => {
  const { nodes, settle, world } = await worldCluster(['a', 'b'], {}, { network });
  await settle(nodes.a.map.set('k', version(1, 16e6)));
  let confirmed = 1;
  for (let i = 2; i <= 14; i++) {
    nodes.a.map.set('k', version(i, 16e6)).then(
      () => (confirmed = Math.max(confirmed, i)),
      () => {},
    );
    await world.run(3000); // A transfer takes twice as long.
    expect(versionAt(nodes.b)).toBeGreaterThanOrEqual(confirmed);
    for (const { load } of Object.values(nodes))
      expect(load.parts['bytes of large values']).toBeLessThanOrEqual(4 * 16e6);
  }
  expect(versionAt(nodes.b)).toBeGreaterThan(5);
  expect(warningsOf(world, /map key k changes faster/)).toHaveLength(1);
});

test('a full member keeps the previous value, and gets the new one once it has room', async () => {
  const tuning = { valuesBytesMax: 300_000 };
  const { nodes, settle, world } = await worldCluster(['a', 'b', 'c'], { tuning });
  await settle(nodes.a.map.set('k', version(1, 1000)));
  world.partition([['c']]);
  nodes.c.state.set('ballast', version(0, 200_000));
  await settle(nodes.a.map.set('k', version(2, 200_000)));
  world.heal();
  await world.run(30_000);
  expect(versionAt(nodes.c)).toBe(1);
  expect(nodes.c.load.parts['bytes of large values']).toBeLessThanOrEqual(tuning.valuesBytesMax);
  expect(warningsOf(world, /cannot store map key k /)).toHaveLength(1);
  nodes.c.state.delete('ballast');
  await world.run(60_000);
  expect(versionAt(nodes.c)).toBe(2);
});

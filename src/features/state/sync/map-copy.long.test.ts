import { expect, test, type TestContext } from 'vitest';
import { World } from '../../../entries/testing.ts';
import { LISTEN_MS } from '../../../membership/list/missing-process.ts';

const KEYS = 200;
type Seeds = Readonly<Record<string, string>>;
const addressOf = (name: string): string => `10.0.0.${'abcdz'.indexOf(name) + 1}:7946`;

function setUp({ onTestFinished }: TestContext, seed = 1) {
  const world = new World({ seed });
  onTestFinished(() => world.close());
  /** Starts nodes, whose seeds are letters. Returns the keys that each has when it is synced. */
  const start = async (nodes: Seeds, writes = 0): Promise<number[]> => {
    const counts: number[] = [];
    for (const [name, letters] of Object.entries(nodes)) {
      const seeds = letters.split('').map(addressOf);
      world.start(name, async ({ joinCluster }) => {
        const cluster = await joinCluster({ name, seeds, startAloneAfterMs: 2000 });
        await cluster.synced;
        for (let i = 0; i < writes; i++) await cluster.map.set(`${i}`, i);
        counts.push([...cluster.map].length);
      });
    }
    await world.until(() => counts.length === Object.keys(nodes).length);
    return counts;
  };
  return { world, start };
}

test.for<[Seeds, number]>([
  [{ b: 'abcd', c: 'abcd', d: 'abcd' }, 1],
  [{ b: 'a', c: 'ab', d: 'abc' }, 1],
  [{ b: 'a', c: 'b', d: 'b' }, 1],
  // In a chain, much depends on the order in which the requests arrive.
  ...Array.from({ length: 12 }, (_, i): [Seeds, number] => [{ b: 'a', c: 'b', d: 'c' }, i + 1]),
])('newcomers get the map of a busy member: %o, run %d', async ([nodes, seed], context) => {
  const { world, start } = setUp(context, seed);
  await start({ a: '' }, KEYS);
  world.apply({ type: 'pause', node: 'a' });
  world.schedule({ atMs: world.elapsedMs + 1600, type: 'resume', node: 'a' });
  expect(await start(nodes)).toEqual([KEYS, KEYS, KEYS]);
});

test('a chain of newcomers waits as long as its first link does', async (context) => {
  const { world, start } = setUp(context);
  await start({ a: '' }, KEYS);
  world.apply({ type: 'pause', node: 'a' });
  const counts: number[] = [];
  for (const [name, seed] of ['ba', 'cb', 'dc']) {
    world.start(name!, async ({ joinCluster }) => {
      const cluster = await joinCluster({ name, seeds: [addressOf(seed!)], retry: true });
      await cluster.synced;
      counts.push([...cluster.map].length);
    });
    await world.run(500);
  }
  await world.run(6500);
  world.apply({ type: 'resume', node: 'a' });
  await world.until(() => counts.length === 3);
  expect(counts).toEqual([KEYS, KEYS, KEYS]);
});

test.for<Seeds>([
  { a: 'abc', b: 'abc', c: 'abc' },
  { a: 'ab', b: 'ab', c: 'ab' },
  { a: 'a', b: 'ab', c: 'abc' },
])('a new cluster waits only while its seeds listen: %o', async (nodes, context) => {
  const { world, start } = setUp(context);
  await start(nodes);
  expect(world.elapsedMs).toBeLessThan(LISTEN_MS + 250);
});

test.for<Seeds>([
  { a: 'b', b: 'c', c: 'a' },
  { a: 'abcz', b: 'abcz', c: 'abcz' },
])('the wait for a synced member ends if there is none: %o', async (nodes, context) => {
  const { world, start } = setUp(context);
  await start(nodes);
  expect(world.elapsedMs).toBeLessThan(5500);
});

test.for([1, 2, 3])(
  'a seed that comes back gets the map, although an empty founder dials it first, run %d',
  async (seed, context) => {
    const { world, start } = setUp(context, seed);
    await start({ a: 'c' }, KEYS);
    await world.run(10_000);
    expect(await start({ b: 'c' })).toEqual([0]);
    world.apply({ type: 'pause', node: 'a' });
    world.schedule({ atMs: world.elapsedMs + 1800, type: 'resume', node: 'a' });
    expect(await start({ c: 'c' })).toEqual([KEYS]);
  },
);

test('a newcomer gets the entries once, however many seeds it has', async (context) => {
  const bytesWith = async (letters: string): Promise<number> => {
    const { world, start } = setUp(context);
    await start({ a: '' }, 2000);
    await start({ b: 'a', c: 'a', d: 'a' });
    await world.run(30_000);
    const before = world.counts.counters.bytes;
    expect(await start({ z: letters })).toEqual([2000]);
    await world.run(1000);
    return world.counts.counters.bytes - before;
  };
  expect(await bytesWith('abcd')).toBeLessThan(1.3 * (await bytesWith('a')));
});

test('a newcomer warns if its only source crashes during the copy', async (context) => {
  const { world, start } = setUp(context);
  await start({ a: '' }, KEYS);
  const warnings: string[] = [];
  const info = (text: string): void => {
    if (text.startsWith('joined the cluster'))
      world.schedule({ atMs: world.elapsedMs + 0.01, type: 'crash', node: 'a' });
  };
  const logger = { debug() {}, info, warn: (text: string) => void warnings.push(text), error() {} };
  let keys: number | undefined;
  world.start('b', async ({ joinCluster }) => {
    const cluster = await joinCluster({ name: 'b', seeds: [addressOf('a')], logger });
    await cluster.synced;
    keys = [...cluster.map].length;
  });
  await world.run(60_000);
  expect(keys).toBeUndefined();
  expect(warnings.filter((text) => text.includes('the map cannot be read yet'))).toHaveLength(1);
});

test('the only member hands its map to a node that joins just as it leaves', async (context) => {
  const outcomes = new Set<number | string>();
  for (let delayMs = 30; delayMs < 60; delayMs += 3) {
    const world = new World({ network: { latency: { type: 'uniform', minMs: 5, maxMs: 6 } } });
    context.onTestFinished(() => world.close());
    world.start('a', async ({ joinCluster, sleep }) => {
      const cluster = await joinCluster({ name: 'a', seeds: [] });
      await cluster.map.set('key', 1);
      await sleep(5000 + delayMs - world.elapsedMs);
      await cluster.leave();
    });
    await world.run(5000);
    world.start('b', ({ joinCluster }) =>
      joinCluster({ name: 'b', seeds: ['a'] })
        .then((cluster) => void outcomes.add(cluster.map.size))
        .catch((error) => void outcomes.add(error.code)),
    );
    await world.run(40_000);
  }
  expect(outcomes).toEqual(new Set([1, 'JOIN_TIMEOUT']));
});

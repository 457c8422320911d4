/** What a node has published and written arrives, also if the node leaves at once. */
import { expect, test } from 'vitest';
import { World, type Cluster } from '../../src/entries/testing.ts';
import { worldCluster } from '../support/world-cluster.ts';
import { runLeavingScript } from './leaving-script.ts';

async function writeEverything(cluster: Cluster): Promise<void> {
  await cluster.topic('news').publish('v2');
  cluster.state.set('role', 'script');
  await cluster.map.set('version', 'v2');
}

test('with 10 % packet loss an event, a state key and a map key arrive', async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const run = await runLeavingScript({ seed, loss: 0.1, write: writeEverything });
    expect(run.undelivered).toBeUndefined();
    expect(run.events).toEqual([['v2'], ['v2'], ['v2']]);
    for (const cluster of run.clusters) {
      expect(cluster.map.get('version')).toBe('v2');
      expect(cluster.stateOf('script').get('role')).toBe('script');
    }
  }
});

test('a burst of 1,000 events and a value of 5 MB arrive at all others', async () => {
  const value = new Uint8Array(5_000_000).fill(7);
  const tags = { list: 'x'.repeat(100_000) };
  const { clusters, events, undelivered } = await runLeavingScript({
    seed: 1,
    write: async (cluster) => {
      cluster.setTags(tags);
      await cluster.map.set('config', value);
      const news = cluster.topic('news');
      for (let i = 0; i < 1000; i++) {
        await news.publish(`${i}`.padEnd(1000)).catch(async () => {
          await news.drained();
          await news.publish(`${i}`.padEnd(1000));
        });
      }
    },
  });
  expect(undelivered).toBeUndefined();
  const sent = Array.from({ length: 1000 }, (_, i) => `${i}`.padEnd(1000));
  expect(events).toEqual([sent, sent, sent]);
  for (const cluster of clusters) {
    expect(Buffer.compare(cluster.map.get('config') as Uint8Array, value)).toBe(0);
    expect(cluster.members.get('script')).toMatchObject({ status: 'left', tags });
  }
});

test('a node with nothing to hand over leaves as soon as the others know', async () => {
  const { leftAfterMs } = await runLeavingScript({ seed: 1, write: () => {} });
  expect(leftAfterMs).toBeLessThan(2000);
});

test('without other members it leaves at once, and reports what only it had', async () => {
  const { leftAfterMs, undelivered } = await runLeavingScript({
    seed: 1,
    members: 0,
    write: writeEverything,
  });
  expect(undelivered).toEqual({ events: 1, tags: false, state: ['role'], map: ['version'] });
  expect(leftAfterMs).toBeLessThan(100);
});

test('if nobody can be reached, it does not wait for the whole timeout', async () => {
  const { leftAfterMs, undelivered } = await runLeavingScript({
    seed: 1,
    write: async (cluster, world) => {
      world.partition([['script'], ['n0', 'n1', 'n2']]);
      await writeEverything(cluster);
    },
  });
  expect(undelivered).toEqual({ events: 1, tags: false, state: ['role'], map: ['version'] });
  expect(leftAfterMs).toBeLessThan(4500);
});

async function startPair(): Promise<{ world: World; a: Cluster; b: Cluster }> {
  const { world, nodes } = await worldCluster(['a', 'b']);
  await world.until(writeEverything(nodes.a));
  await world.run(30_000);
  expect(nodes.b.map.get('version')).toBe('v2');
  return { world, ...nodes };
}

test.each([
  ['has lost power', 'powerOff', 30_000],
  ['has lost power a moment ago', 'powerOff', 0],
  ['has left', 'leave', 30_000],
] as const)('data is reported if the only other member with it %s', async (_, end, afterMs) => {
  const { world, a, b } = await startPair();
  if (end === 'powerOff') world.powerOff('b');
  else void b.leave();
  await world.run(afterMs);
  const { undelivered } = await world.until(a.leave());
  expect(undelivered).toEqual({ events: 1, tags: false, state: ['role'], map: ['version'] });
});

test('data is reported if the other member leaves at the same time', async () => {
  const { world, a, b } = await startPair();
  const [{ undelivered }] = await world.until(Promise.all([a.leave(), b.leave()]));
  expect(undelivered).toEqual({ events: 1, tags: false, state: ['role'], map: ['version'] });
});

test('the last member does not report what its data directory keeps', async () => {
  const world = new World({ seed: 1 });
  let a: Cluster | undefined;
  world.start('a', async ({ joinCluster }) => {
    a = await joinCluster({ name: 'a', dataDir: 'data' });
    a.state.set('role', 'script');
    await a.map.set('version', 'v2');
  });
  await world.run(1000);
  expect(await world.until(a!.leave())).toEqual({ reason: 'left' });
  await world.until(a!.join());
  await world.until(writeEverything(a!));
  const { undelivered } = await world.until(a!.leave());
  expect(undelivered).toEqual({ events: 1, tags: false, state: [], map: [] });
});

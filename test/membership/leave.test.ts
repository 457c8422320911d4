/** What a node has published and written arrives, also if the node leaves at once. */
import { expect, test } from 'vitest';
import { World, type Cluster } from '../../src/entries/testing.ts';
import { worldCluster } from '../support/world-cluster.ts';
import { runLeavingScript, writeEverything } from './leaving-script.ts';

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
      await expect(writeEverything(cluster)).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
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

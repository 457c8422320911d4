/** All old processes leave while the new ones start. */
import { expect, test, type TestContext } from 'vitest';
import { SILENT } from '../../../core/logger.ts';
import type { Cluster } from '../../../entries/hearsay.ts';
import { World } from '../../../entries/testing.ts';

const KEYS = 5;
const LARGE_BYTES = 100_000;
const sweep = (delaysMs: number[]) =>
  delaysMs.flatMap((ms) => [1, 3, 5].map((seed): [number, number] => [ms, seed]));

/** Starts the old processes, and fills their map. */
async function setUp({ onTestFinished }: TestContext, seed: number, valueBytes: number) {
  const world = new World({ seed });
  onTestFinished(() => world.close());
  const clusters = new Map<string, Cluster>();
  const keysAtSynced = new Map<string, number>();
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const start = (name: string) =>
    world.start(name, async ({ joinCluster }) => {
      const cluster = await joinCluster({ logger });
      clusters.set(name, cluster);
      await cluster.synced;
      keysAtSynced.set(name, [...cluster.map].length);
    });
  const synced = async (...names: string[]) => {
    await world.until(() => names.every((name) => keysAtSynced.has(name)));
    return names.map((name) => keysAtSynced.get(name));
  };
  const startNew = (): void => {
    for (const [i, node] of ['c', 'd', 'e'].entries()) {
      start(node);
      world.apply({ type: 'slow', node, byMs: 1 + ((seed + i) % 4) * 15 });
    }
  };
  const leaveOld = (): void => {
    for (const name of ['a', 'b']) void clusters.get(name)!.leave();
  };
  for (const name of ['a', 'b']) start(name);
  await synced('a', 'b');
  for (let i = 0; i < KEYS; i++)
    await world.until(clusters.get('a')!.map.set(`${i}`, `${i}`.repeat(valueBytes)));
  await world.run(2500 + seed * 130);
  return { world, clusters, start, startNew, leaveOld, synced, warnings };
}

test.for(sweep([1, 60, 100, 200]))(
  'the map outlasts a leave %d ms after the starts, run %d',
  async ([delayMs, seed], context) => {
    const { world, startNew, leaveOld, synced } = await setUp(context, seed, LARGE_BYTES);
    startNew();
    await world.run(delayMs);
    leaveOld();
    expect(await synced('c', 'd', 'e')).toEqual([KEYS, KEYS, KEYS]);
  },
);

test.for(sweep([10, 30]))(
  'a start %d ms after the leave gets the large values too, run %d',
  async ([delayMs, seed], context) => {
    const { world, startNew, leaveOld, synced, warnings } = await setUp(context, seed, LARGE_BYTES);
    leaveOld();
    await world.run(delayMs);
    const startMs = world.elapsedMs;
    startNew();
    expect(await synced('c', 'd', 'e')).toEqual([KEYS, KEYS, KEYS]);
    expect(world.elapsedMs - startMs).toBeLessThan(7000);
    expect(warnings.join()).not.toMatch(/cannot fetch missing|finished copying|confirmed its copy/);
  },
);

// A process that nobody needs may stop 200 ms after it has announced its departure.
test.for(sweep([10, 60, 150]))(
  'a start %d ms after the leave gets the map from a process that still runs, run %d',
  async ([delayMs, seed], context) => {
    const { world, start, leaveOld, synced } = await setUp(context, seed, 1);
    leaveOld();
    await world.run(delayMs);
    for (const name of ['c', 'd']) start(name);
    expect(await synced('c', 'd')).toEqual([KEYS, KEYS]);
  },
);

test.for(sweep([40, 80, 120]))(
  'a process that is blocked after %d ms waits for a later one with the map, run %d',
  async ([delayMs, seed], context) => {
    const { world, start, leaveOld, synced } = await setUp(context, seed, 1);
    leaveOld();
    await world.run(30);
    start('c');
    world.apply({ type: 'slow', node: 'c', byMs: 15 });
    await world.run(delayMs);
    world.apply({ type: 'pause', node: 'c' });
    start('d');
    await synced('d');
    world.apply({ type: 'pause', node: 'd' });
    await world.run(1000);
    world.apply({ type: 'resume', node: 'c' });
    await world.run(20_000);
    world.apply({ type: 'resume', node: 'd' });
    expect(await synced('c', 'd')).toEqual([KEYS, KEYS]);
  },
);

test('a key keeps its value if the new one has ended with its writer', async (context) => {
  const { world, clusters, start, synced } = await setUp(context, 1, LARGE_BYTES);
  void clusters.get('a')!.map.set('0', 'x'.repeat(1_000_000));
  await world.run(3); // The entry has reached b, but its value hasn't.
  world.crash('a');
  start('c');
  await synced('c');
  await world.run(20_000);
  const { undelivered } = await world.until(clusters.get('b')!.leave());
  expect(undelivered).toBeUndefined();
  expect(clusters.get('c')!.map.get<string>('0')).toHaveLength(LARGE_BYTES);
});

test('a leave starts no links for events in a program without topics', async (context) => {
  const { world, clusters, startNew, leaveOld, synced } = await setUp(context, 1, 1);
  startNew();
  await synced('c', 'd', 'e');
  leaveOld();
  await world.run(10_000);
  const resources = ['c', 'd', 'e'].flatMap((name) => clusters.get(name)!.counters().resources);
  expect(resources.filter(({ what, count }) => what === 'event links' && count > 0)).toEqual([]);
});

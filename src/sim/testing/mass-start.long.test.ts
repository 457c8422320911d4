/** Many programs that call `joinCluster()` without options. */
import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { World } from './world.ts';

function startPrograms(world: World, prefix: string, count: number): Cluster[] {
  const clusters: Cluster[] = [];
  for (let i = 0; i < count; i++)
    world.start(`${prefix}${i}`, async (io) => void clusters.push(await io.joinCluster()));
  return clusters;
}

test.for([50, 150])('%i programs that start together open few connections each', async (count) => {
  const world = new World();
  const clusters = startPrograms(world, 'a', count);
  await world.until(
    () => clusters.filter(({ members }) => members.size === count).length === count,
  );
  await world.run(1000);
  expect(world.counts.counters.dials / count).toBeLessThan(30); // Asking 64 seeds takes 128.
});

test('new programs get the data although the three oldest are paused', async () => {
  const world = new World();
  const running = startPrograms(world, 'old', 4);
  await world.until(() => running.length === 4);
  void running[0]!.map.set('key', 'value');
  await world.run(2000);
  for (const name of ['old0', 'old1', 'old2']) world.pause(name);
  const values: unknown[] = [];
  for (let i = 0; i < 40; i++)
    world.start(`new${i}`, async (io) => void values.push((await io.joinCluster()).map.get('key')));
  await world.until(() => values.length === 40);
  expect(new Set(values)).toEqual(new Set(['value']));
});

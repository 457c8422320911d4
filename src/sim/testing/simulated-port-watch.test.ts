import { expect, test } from 'vitest';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { World } from './world.ts';

const SEEDS = ['old', 'a', 'b'];

/** Two nodes join after a fault hits the only holder of a flag. `seen` is read after `synced`. */
async function joinAfter(fault: (world: World) => void, options: DiscoveryOptions = {}) {
  const world = new World({ seed: 1 });
  const seen: unknown[] = [];
  world.start('old', async (io) => {
    await (await io.joinCluster({ name: 'old', seeds: [] })).map.set('flag', 'on');
  });
  await world.run(3000);
  fault(world);
  for (const name of ['a', 'b']) {
    world.start(name, async (io) => {
      const cluster = await io.joinCluster({ name, seeds: SEEDS, ...options });
      await cluster.synced;
      seen.push(cluster.map.get('flag'));
    });
  }
  await world.run(7000);
  return { world, seen };
}

const pause = (world: World) => world.pause('old');
const crash = (world: World) => world.crash('old');
const powerOff = (world: World) => world.powerOff('old');
const isolate = (world: World) => world.partition([['old']]);

test.for<[string, DiscoveryOptions]>([
  ['a list', {}],
  ['a list, without a name', { name: undefined }],
  ['a function', { seeds: () => SEEDS }],
])('`synced` waits for a paused seed from %s', async ([, options]) => {
  const { seen, world } = await joinAfter(pause, options);
  world.resume('old');
  await world.until(() => seen.length === 2);
  expect(seen).toEqual(['on', 'on']);
});

test.for<[string, (world: World) => void, DiscoveryOptions?]>([
  ['has crashed, after `startAloneAfterMs`', crash, { startAloneAfterMs: 2000 }],
  ['has no power, after `startAloneAfterMs`', powerOff, { startAloneAfterMs: 2000 }],
  ['belongs to another cluster', () => {}, { cluster: 'other' }],
  ['is paused beyond `startAloneAfterMs`', pause, { startAloneAfterMs: 2000 }],
])('`synced` does not wait for a seed that %s', async ([, fault, options]) => {
  expect((await joinAfter(fault, options)).seen).toEqual([undefined, undefined]);
});

test('a seed that refuses is awaited, because a firewall refuses too', async () => {
  const { seen, world } = await joinAfter(crash);
  expect(seen).toEqual([]);
  world.restart('old');
  await world.until(() => seen.length === 2);
});

test('a paused seed that becomes unreachable is still awaited', async () => {
  const { seen, world } = await joinAfter(pause);
  isolate(world);
  await world.run(60_000);
  expect(seen).toEqual([]);
  world.heal();
  world.resume('old');
  await world.run(20_000);
  expect(seen).toEqual(['on', 'on']);
});

/** Large values that are written again while a member fetches them. */
import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { World } from '../../../entries/testing.ts';

const version = (number: number, bytes: number) => new Uint8Array(bytes).fill(number);

/** Starts a process. The list gets the version that it sees once it is synced. */
function newcomer(world: World): unknown[] {
  const seen: unknown[] = [];
  world.start('new', async ({ joinCluster }) => {
    const { map, synced } = await joinCluster({ name: 'new', seeds: ['a'] });
    await synced;
    seen.push(map.get<Uint8Array>('k')?.[0]);
  });
  return seen;
}

test.for([15, 20, 30, 5000])('a join soon has a value that changes after %i ms', async (ms) => {
  const { nodes, settle, world } = await worldCluster(['a']);
  await settle(nodes.a.map.set('k', version(1, 4e6)));
  const seen = newcomer(world);
  world.at(world.elapsedMs + ms, () => void nodes.a.map.set('k', version(2, 4e6)));
  await world.run(1500);
  expect(seen).toEqual([expect.any(Number)]);
});

test('members follow a value that changes faster than they can fetch it', async () => {
  const network = { latency: { type: 'constant', ms: 40 } } as const;
  const { nodes, world } = await worldCluster(['a', 'b'], {}, { network });
  const got: number[] = [];
  nodes.b.on('map-changed', ({ value }) => got.push((value as Uint8Array)[0]!));
  const seen = newcomer(world);
  for (let i = 1; i <= 100; i++) {
    void nodes.a.map.set('k', version(i, 100_000));
    await world.run(100);
  }
  expect(seen).toEqual([expect.any(Number)]);
  expect(got.length).toBeGreaterThan(10);
  await world.run(180_000);
  expect(got).toEqual([...new Set([...got, 100])].toSorted((a, b) => a - b));
  expect(nodes.b.load.parts['bytes of large values']).toBe(100_000);
});

test('small values that change all the time do not keep a larger one from a newcomer', async () => {
  const network = { latency: { type: 'constant', ms: 80 } } as const;
  const { nodes, world } = await worldCluster(['a'], {}, { network });
  void nodes.a.map.set('k', version(1, 100_000));
  const seen = newcomer(world);
  for (let i = 0; i < 50; i++) {
    for (let key = 0; key < 5; key++) void nodes.a.map.set(`k${key}`, version(i, 66_000 + key));
    await world.run(200);
  }
  expect(seen).toEqual([1]);
});

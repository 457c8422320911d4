import { describe, expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { SharedMap } from './shared-map.ts';

test('the time limit of a write includes the wait for the map', async () => {
  const { nodes, world, settle } = await worldCluster(['a', 'b']);
  world.loss(1);
  void nodes.a.leave().catch(() => {});
  await world.run(5000);
  void nodes.a.join().catch(() => {});
  await world.run(10);
  expect(await settle(nodes.a.map.set('k', 1, { timeoutMs: 500 }))).toEqual(['WRITE_TIMEOUT']);
});

describe.each(['state', 'map'] as const)('%s', (kind) => {
  test('other members have a write when it resolves, also with loss', async () => {
    const { nodes, world } = await worldCluster(['a', 'b', 'c']);
    const copies = () =>
      [nodes.b, nodes.c].map((node) => (kind === 'map' ? node.map : node.stateOf('a')).get('k'));
    const options = { replicas: 2, timeoutMs: 60_000 };
    world.loss(0.1);
    for (const value of ['small', 'x'.repeat(100_000), 'y'.repeat(100_000)]) {
      await world.until((nodes.a[kind] as SharedMap).set('k', value, options));
      expect(copies()).toEqual([value, value]);
    }
    await world.until<unknown>((nodes.a[kind] as SharedMap).delete('k', options));
    expect(copies()).toEqual([undefined, undefined]);
  });

  test('a write stays after its timeout, and a wrong option writes nothing', async () => {
    const { nodes, world, settle } = await worldCluster(['a', 'b']);
    const data = nodes.a[kind] as SharedMap;
    for (const options of [{ durable: true }, { replicas: -1 }, { replica: 1 } as never]) {
      expect(await settle(data.set('k', 1, options))).toEqual(['BAD_OPTION']);
    }
    expect(data.has('k')).toBe(false);
    await expect(world.until(data.set('k', 1, { replicas: 2 }))).rejects.toMatchObject({
      code: 'WRITE_TIMEOUT',
      message: expect.stringContaining('only 1 of 2'),
    });
    expect(data.get('k')).toBe(1);
  });

  test.each([1, 2, 3])('a durable write survives a crash, seed %i', async (seed) => {
    const { nodes, world } = await worldCluster(['a'], { dataDir: '/data' }, { seed });
    await world.until((nodes.a[kind] as SharedMap).set('k', 1, { durable: true }));
    world.restart('a');
    await world.run(5000);
    expect((nodes.a[kind] as SharedMap).get('k')).toBe(1);
  });
});

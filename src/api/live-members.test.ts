import { expect, test, vi } from 'vitest';
import { worldCluster } from '../../test/world-cluster.ts';

test('ten crashes at once are one change', async () => {
  const names = Array.from({ length: 40 }, (_, i) => `n${i}`);
  const { nodes, world } = await worldCluster(names);
  const sizes: number[] = [];
  for (const name of names.slice(0, 30))
    nodes[name]!.members.on('change', ({ removed }) => sizes.push(removed.length));
  for (const name of names.slice(30)) world.crash(name);
  await world.run(30_000);
  expect(sizes).toEqual(Array(30).fill(10));
});

test('a restart removes and adds; new tags and a removed listener give no event', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const [kept, removed] = [vi.fn<() => unknown>(), vi.fn<() => unknown>()];
  nodes.a.members.on('change', kept).on('change', removed).off('change', removed);
  nodes.b.setTags({ x: '1' });
  await world.run(5000);
  world.restart('c');
  await world.run(10_000);
  expect(kept.mock.calls).toMatchObject([[{ added: [{ name: 'c' }], removed: [{ name: 'c' }] }]]);
  expect(removed).not.toHaveBeenCalled();
});

test('a cluster that is never quiet still reports changes', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const changed = vi.fn<() => unknown>();
  nodes.a.members.on('change', changed);
  for (let i = 0; i < 30; i++) {
    world.start(`n${i}`, async ({ joinCluster, name }) => joinCluster({ name, seeds: ['a'] }));
    await world.run(200);
  }
  expect(changed).toHaveBeenCalledOnce();
});

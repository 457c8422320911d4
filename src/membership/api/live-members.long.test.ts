import { expect, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { withCode } from '../../../test/support/with-code.ts';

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

test.each([1, 2, 3])(
  'ten crashes at once are one change at every member (seed %i)',
  async (seed) => {
    const names = Array.from({ length: 60 }, (_, i) => `n${i}`);
    const { nodes, world } = await worldCluster(names, {}, { seed });
    const removals: number[] = [];
    for (const name of names.slice(0, 50)) {
      nodes[name]!.members.on('change', ({ removed }) => removals.push(removed.length));
    }
    for (const name of names.slice(50)) world.crash(name);
    await world.run(15_000);
    expect(removals).toEqual(Array(50).fill(10));
  },
);

test('an unsound member stays live, but leaves the settled set and the rings', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd', 'e', 'f']);
  const { members } = nodes.a;
  const sizes: number[] = [];
  members.on('change', (change) => sizes.push(change.members.length));
  nodes.f.setTags({ role: 'only' });
  world.apply({ type: 'loss', node: 'f', loss: 0.7 });
  await world.run(120_000);
  expect(members.where({})).toHaveLength(6);
  expect(members.where({}, { quality: 'unsound' })).toMatchObject([{ name: 'f' }]);
  expect(nodes.a.ring('all').members).toHaveLength(5);
  expect(nodes.a.ring('one', { where: { role: 'only' } }).ownerOf('key')?.name).toBe('f');
  expect(() => members.where({}, { quality: 'good' as never })).toThrow(
    withCode('BAD_OPTION', 'quality: '),
  );
  for (const tags of [undefined, { tags: { role: 'only' } }]) {
    expect(() => members.where(tags as never)).toThrow(withCode('BAD_OPTION', /^where: .*tags/));
  }
  world.apply({ type: 'loss', node: 'f', loss: 0 });
  await world.run(90_000);
  expect(sizes).toEqual([5, 6]);
});

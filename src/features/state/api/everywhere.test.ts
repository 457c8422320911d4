import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';

test('entries disappear and return with their member', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const { everywhere, state } = nodes.a;
  const changes: unknown[] = [];
  state.set('load', 1);
  const stream = everywhere.watch('lo', { present: true });
  world.start('reader', async () => {
    for await (const change of stream) {
      if (change.type !== 'overflow')
        changes.push([change.member.name, change.before, change.value]);
    }
    changes.push('end');
  });
  nodes.b.state.set('load', 2);
  nodes.b.state.set('other', 0);
  await world.run(2000);
  expect(everywhere.get('load')).toMatchObject([
    { member: { name: 'a' }, value: 1 },
    { member: { name: 'b' }, value: 2 },
  ]);
  expect(everywhere.find<number>('load', (load) => load > 1)).toMatchObject([{ value: 2 }]);
  expect([...everywhere.entries('o')]).toMatchObject([{ key: 'other', value: 0 }]);
  world.partition([['b']]);
  await world.run(40_000);
  expect(everywhere.get('load')).toHaveLength(1);
  world.heal();
  await world.run(40_000);
  state.set('load', 3);
  world.restart('b');
  await world.run(5000);
  await world.until(nodes.a.leave());
  expect(changes).toEqual([
    ['a', undefined, 1],
    ['b', undefined, 2],
    ['b', 2, undefined],
    ['b', undefined, 2],
    ['a', 1, 3],
    ['b', 2, undefined],
    'end',
  ]);
});

test('aggregates cover the numbers of live members, and count other values', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd', 'e']);
  const { everywhere } = nodes.e;
  const all = () =>
    (['count', 'sum', 'min', 'max', 'mean'] as const).map((f) => everywhere[f]('n'));
  expect(all()).toEqual([0, 0, undefined, undefined, undefined]);
  nodes.a.state.set('n', 10);
  nodes.b.state.set('n', -3);
  nodes.c.state.set('n', 2);
  nodes.d.state.set('n', 'seven');
  await world.run(2000);
  expect(all()).toEqual([3, 9, -3, 10, 3]);
  expect(everywhere.aggregate('n').skipped).toBe(1);
  world.crash('a');
  await world.run(5000);
  expect(all()).toEqual([2, -1, -3, 2, -0.5]);
});

test.for([
  ['0.50', 0.5],
  ['.5', 0.5],
  [' -07\n', -7],
  ['1e3', 1000],
  ['', undefined],
  ['0x10', undefined],
  ['1.2.3', undefined],
  ['1e999', undefined],
] as const)('the string %j counts as %s', async ([text, number]) => {
  const { nodes } = await worldCluster(['a']);
  nodes.a.state.set('n', text);
  expect(nodes.a.everywhere.aggregate('n').max).toBe(number);
});

test('all members round a sum alike', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const all = Object.values(nodes);
  for (const [i, node] of all.entries()) node.state.set('n', [1e16, -1e16, 1][i]!);
  await world.run(2000);
  expect(new Set(all.map(({ everywhere }) => everywhere.sum('n'))).size).toBe(1);
});

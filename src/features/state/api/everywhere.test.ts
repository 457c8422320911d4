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

import { expect, test } from 'vitest';
import { worldCluster } from '../../test/support/world-cluster.ts';

test('listed members stay current through probes, large tags, crashes and expiry', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c'], { tuning: { tombstoneMs: 90_000 } });
  const { members } = nodes.a;
  const check = () =>
    expect(members.all().sort((x, y) => (x.name < y.name ? -1 : 1))).toEqual(
      ['a', 'b', 'c'].flatMap((name) => members.get(name) ?? []),
    );
  for (const step of [
    () => nodes.a.setTags({ role: 'db' }),
    () => nodes.b.setTags({ large: 'x'.repeat(2000) }),
    () => nodes.b.setTags({ large: 'y'.repeat(2000) }),
    () => world.restart('b'),
    () => world.crash('c'),
  ]) {
    step();
    for (let i = 0; i < 30; i++) {
      check();
      await world.run(100);
    }
  }
  await world.run(200_000);
  expect(members.all()).toHaveLength(2);
});

test('a caller may modify the members that it gets', async () => {
  const { members } = (await worldCluster(['a', 'b'])).nodes.a;
  const before = structuredClone([...members]);
  for (const member of members.all().reverse()) Object.assign(member, { name: 'x', note: 1 });
  expect([...members]).toEqual(before);
});

import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';

test.for([1, 2, 3])(
  'a seed that restarts alone gets the map with the members, run %i',
  async (seed) => {
    const { nodes, settle, world } = await worldCluster([...'abcde'], { seeds: ['a'] }, { seed });
    await settle(nodes['b']!.map.set('key', 1));
    await world.run(60_000);
    const before = nodes['a'];
    world.crash('a');
    await world.run(700);
    world.apply({ type: 'restart', node: 'a', saved: 'wiped' });
    await world.until(() => nodes['a'] !== before && nodes['a']!.members.get('b') !== undefined);
    await world.run(50);
    expect(nodes['a']!.map.get('key')).toBe(1);
  },
);

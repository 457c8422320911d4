import { expect, test } from 'vitest';
import { World, type Cluster, type Program } from '../../src/entries/testing.ts';

test('nodes with identities that join in a burst agree before their first push-pull', async () => {
  const world = new World({ seed: 1 });
  const clusters: Cluster[] = [];
  for (let node = 0; node <= 40; node++) {
    const program: Program = async ({ joinCluster, name }) => {
      clusters.push(await joinCluster({ name, seeds: node === 0 ? [] : ['n0'] }));
    };
    world.start(`n${node}`, program, { identity: true });
    if (node === 0) await world.run(1000);
  }
  await world.run(800);
  expect(clusters.map(({ members }) => members.size)).toEqual(Array.from({ length: 41 }, () => 41));
  expect(world.log.filter(({ level }) => level === 'warn')).toEqual([]);
});

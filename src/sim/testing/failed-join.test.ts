import { expect, test } from 'vitest';
import { World } from './world.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Io } from '../../cluster/io.ts';

test.each([true, false])('a failed join keeps its seeds: %s', async (keepSeeds) => {
  const world = new World();
  const clusters: Cluster[] = [];
  const texts: string[] = [];
  world.start('a', async ({ joinCluster }: Io) => {
    const cluster = await joinCluster({ name: 'a' });
    clusters.push(cluster);
    const request = { seeds: ['b'], timeoutMs: 5000, keepSeeds };
    await cluster.join(request).catch((error: Error) => texts.push(error.message));
  });
  world.start('b', async ({ joinCluster, sleep }: Io) => {
    await sleep(20_000);
    clusters.push(await joinCluster({ name: 'b' }));
  });
  await world.until(() => clusters.length === 2);
  expect(texts).toEqual([
    expect.stringMatching(keepSeeds ? /will keep trying$/ : /check the address$/),
  ]);
  await world.run(600_000);
  expect(clusters.map(({ members }) => members.size)).toEqual(keepSeeds ? [2, 2] : [1, 1]);
});

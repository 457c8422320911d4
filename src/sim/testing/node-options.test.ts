/** Errors of `joinCluster` in a simulated world. */
import { expect, test } from 'vitest';
import { World } from './world.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { JoinClusterOptions } from '../../cluster/options/join-cluster-options.ts';

test('wrong options and addresses are rejected like on a real machine', async () => {
  const world = new World();
  const codes: string[] = [];
  const attempt = async (joining: Promise<Cluster>): Promise<void> => {
    codes.push(
      await joining.then(
        () => 'joined',
        (error: { code: string }) => error.code,
      ),
    );
  };
  world.start('a', async ({ joinCluster }) => {
    await attempt(joinCluster({ name: 'a', nmae: 'b' } as JoinClusterOptions));
    await attempt(joinCluster({ name: 'a', bind: '0.0.0.0:7946' }));
    await attempt(joinCluster({ name: 'a' }));
    await attempt(joinCluster({ name: 'a2' }));
    await attempt(joinCluster({ name: 'a3', bind: '127.0.0.1:0' }));
    await attempt(joinCluster({ name: 'a4', bind: '10.9.9.9:1', insecure: true }));
  });
  world.start('b', async ({ joinCluster, sleep }) => {
    await sleep(1_000);
    await attempt(joinCluster({ name: 'a', seeds: ['a'] }));
    await attempt(joinCluster({ name: 'b', seeds: ['a'], cluster: 'another' }));
    await attempt(joinCluster({ name: 'b', seeds: ['nobody'] }));
    await attempt(joinCluster({ name: 'b', seeds: ['a'] }));
  });
  await world.run(60_000);
  expect(codes).toEqual([
    'BAD_OPTION',
    'NOT_LOOPBACK',
    'joined',
    'PORT_IN_USE',
    'joined',
    'ADDRESS_UNAVAILABLE',
    'NAME_TAKEN',
    'WRONG_CLUSTER',
    'JOIN_TIMEOUT',
    'joined',
  ]);
});

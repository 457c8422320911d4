import { expect, test } from 'vitest';
import { worldCluster } from '../../test/support/world-cluster.ts';
import { createRunCoordinator } from './node-cron.ts';

test('a task runs late if no leader can decide for some seconds', async () => {
  const { world, nodes } = await worldCluster(['a', 'b', 'c']);
  await world.until(nodes.a.lock('first', () => {}));
  await world.run(30_000);
  const node = nodes.a.lockStatus.leader === 'a' ? nodes.b : nodes.a;
  world.partition([['a'], ['b'], ['c']]);
  const key = `report:${new Date(node.wallMs).toISOString()}`;
  const decision = Promise.resolve(createRunCoordinator(node).shouldRun(key, 0)).catch(String);
  await world.run(6000);
  world.heal();
  expect(await world.until(decision)).toBe(true);
});

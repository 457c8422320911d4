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

test('a node that finishes a lock before it leaves declines a task without an error', async () => {
  const { world, nodes } = await worldCluster(['a', 'b', 'c']);
  const coordinator = createRunCoordinator(nodes.a);
  await world.until(nodes.a.lock('first', () => {}));
  void nodes.a.lock('slow', () => new Promise(() => {}));
  await world.run(1000);
  void nodes.a.leave();
  const decision = coordinator.shouldRun(`report:${new Date(nodes.a.wallMs).toISOString()}`, 0);
  expect(await world.until(Promise.resolve(decision))).toBe(false);
});

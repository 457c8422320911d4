/** A node that does not use topics joins the overlay when another node contacts it. */
import { expect, test } from 'vitest';
import { nextInRing } from './overlay.ts';
import { publish, TopicCluster, type Node } from '../../../../test/topics/topic-cluster.ts';

const SEEDS = [1, 2, 3, 4, 5];

test.each(SEEDS)('the first event reaches a node that got no link request, seed %d', (seed) => {
  const world = new TopicCluster(seed);
  const nodes = world.addJoined(20);
  const missed = nodes[7]!;
  const others = nodes.filter((node) => node !== missed).map(({ name }) => name);
  world.simulation.apply({ type: 'partition', groups: [[missed.name], others] });
  nodes[1]!.call(({ topics }, env) => topics.start(env));
  world.simulation.run(1500); // All others have enough links.
  world.simulation.apply({ type: 'heal' });
  world.simulation.run(1500);
  publish(nodes[1]!, '1');
  world.simulation.run(500); // Too early for anti-entropy.
  expect(world.receivedBy(missed)).toEqual(['n1 1']);
});

test.each(SEEDS)('the first event reaches a node that joined after the others, seed %d', (seed) => {
  const world = new TopicCluster(seed);
  const nodes = world.addJoined(20);
  nodes[1]!.call(({ topics }, env) => topics.start(env));
  world.simulation.run(2000);
  const [joined] = world.add(1) as [Node];
  world.simulation.run(3000);
  publish(nodes[1]!, '1');
  world.simulation.run(500);
  expect(world.receivedBy(joined)).toEqual(['n1 1']);
});

test('each member follows exactly one other in the ring', () => {
  const members = ['c', 'a', 'd', 'b'].map((nodeId) => ({ nodeId }));
  const next = ['a', 'b', 'c', 'd'].map((nodeId) => nextInRing(nodeId, members)?.nodeId);
  expect(next).toEqual(['b', 'c', 'd', 'a']);
  expect(nextInRing('a', [{ nodeId: 'a' }])).toBeUndefined();
});

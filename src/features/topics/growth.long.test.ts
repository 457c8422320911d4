/** Counts that must not grow with the cluster. */
import { expect, test } from 'vitest';
import { TopicCluster } from '../../../test/topics/topic-cluster.ts';

test.for([33, 128])('an event costs at most 3.5 messages per receiver among %i', (size) => {
  expect(new TopicCluster(1).messagesPerDelivery(size, 4)).toBeLessThan(3.5);
});

// Each of at most eight links is tested every 30 s, with two packets.
test.for([8, 10, 16, 32, 33, 128])(
  'idle links cost at most 0.6 messages a second among %i',
  (size) => {
    const world = new TopicCluster(1);
    for (const node of world.addJoined(size)) node.call(({ topics }, env) => topics.start(env));
    world.simulation.run(20_000);
    world.sent.clear();
    world.simulation.run(60_000);
    const sent = (world.sent.get('topic-flow') ?? 0) + (world.sent.get('topic-link') ?? 0);
    expect(sent / size / 60).toBeLessThan(0.6);
  },
);

test.for([
  { size: 8, questions: 7 },
  { size: 32, questions: 31 },
  { size: 64, questions: 8 },
  { size: 128, questions: 8 },
])('each of $size listeners that start together asks $questions members', ({ questions, size }) => {
  const world = new TopicCluster(1);
  const nodes = world.add(size);
  for (const node of nodes)
    node.call(({ topics }, env) => {
      topics.emitPacks();
      topics.start(env);
    });
  world.simulation.run(10_000);
  expect(nodes.every(({ protocol }) => protocol.live === size)).toBe(true);
  expect(Math.round(world.sent.get('topic-doubt')! / size)).toBe(questions);
});

/**
 * States that a broadcast tree reaches at the full rate. Each test hands nodes the messages that
 * lead there, because a simulated node is never short of CPU.
 */
import { expect, test } from 'vitest';
import { TopicCluster, type Node } from '../../../test/topics/topic-cluster.ts';
import type { Peer } from '../../core/index.ts';
import type { TopicFlow } from './wire/messages.ts';
import { makePublishedEvent } from './events/published-event.ts';

/** Too large for a packet, so it takes the channel and makes its publisher count as busy. */
const LARGE = { topic: 'news', format: 'bytes', body: new Uint8Array(2000) } as const;
const SMALL = { ...LARGE, body: new Uint8Array(1) };

test('two members that prune the publisher for each other go on without a fetch', () => {
  const { world, nodes } = linked(3, 20);
  const [publisher, a, b] = nodes as [Node, Node, Node];
  const stream = (count: number): void => {
    for (let i = 0; i < count; i++) {
      publish(publisher, LARGE);
      world.simulation.run(10);
    }
  };
  stream(100);
  const seq = publish(publisher, LARGE);
  const event = makePublishedEvent({ ...LARGE, seq, form: 'whole', key: '', trace: undefined });
  const runs = [{ origin: { nodeId: publisher.nodeId, name: publisher.name }, events: [event] }];
  world.simulation.run(15);
  // Each gets the event from the other, just before the copy of the publisher arrives.
  receive(a, b.self, { runs });
  receive(b, a.self, { runs });
  stream(30);
  world.simulation.run(50);
  for (const { protocol } of [a, b]) {
    expect(protocol.topics.counters).toMatchObject({ prunes: 1, fetches: 0, delivered: 131 });
  }
});

test('a member that forwards no events of a publisher passes no pressure on to it', () => {
  const { world, nodes } = linked(4, 1);
  const [publisher, member, full] = nodes as [Node, Node, Node];
  receive(member, full.self, { pressure: 255 });
  publish(publisher, SMALL);
  world.simulation.run(50);
  expect(hasRoom(publisher)).toBe(true);
});

test('an echo of pressure among busy publishers fades within a few round trips', () => {
  const { world, nodes } = linked(12, 1);
  for (let i = 0; i < 20; i++) {
    for (const node of nodes) publish(node, LARGE);
    world.simulation.run(5);
  }
  for (const node of nodes) {
    for (const peer of node.protocol.topics.neighbours()) receive(node, peer, { pressure: 255 });
  }
  expect(nodes.some(hasRoom)).toBe(false);
  world.simulation.run(50);
  expect(nodes.every(hasRoom)).toBe(true);
});

test('a publisher that can wait does not outrun the link to a new member', () => {
  const { world, nodes } = linked(3, 1);
  const publisher = nodes[0]!;
  const newcomer = world.add(1)[0]!;
  while (publisher.protocol.live < 4) world.simulation.run(0.5);
  // The request for the link is lost.
  world.simulation.apply({
    type: 'partition',
    groups: [[newcomer.name], nodes.map(({ name }) => name)],
  });
  const event = { ...LARGE, body: new Uint8Array(60_000) };
  let published = 0;
  for (let ms = 0; ms < 3000; ms++) {
    if (ms === 300) world.simulation.apply({ type: 'heal' });
    for (; published < 400 && hasRoom(publisher); published++) publish(publisher, event);
    world.simulation.run(1);
  }
  expect(newcomer.protocol.topics.counters).toMatchObject({ delivered: 400, gaps: 0 });
});

function linked(count: number, latencyMs: number): { world: TopicCluster; nodes: Node[] } {
  const world = new TopicCluster(1);
  world.simulation.apply({ type: 'latency', latency: { type: 'constant', ms: latencyMs } });
  const nodes = world.addJoined(count);
  for (const node of nodes) node.call(({ topics }, env) => topics.start(env));
  world.simulation.run(3000);
  return { world, nodes };
}

function publish(node: Node, event: typeof LARGE): number {
  return node.call(({ topics }, env) => topics.publish(env, event));
}

function hasRoom(node: Node): boolean {
  return node.call(({ topics }, env) => topics.awaitRoom(env));
}

function receive(node: Node, from: Peer, content: Partial<TopicFlow>): void {
  const empty = { number: 0, ack: undefined, pressure: 0, notes: [], runs: [] };
  const message: TopicFlow = { type: 'topic-flow', ...empty, ...content };
  node.call(({ topics }, env) => topics.handleMessage(env, from, message));
}

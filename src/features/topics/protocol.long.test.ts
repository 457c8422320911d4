/** Events in clusters with packet loss, crashes and partitions. */
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import {
  numberedEvents,
  publish,
  TopicCluster,
  type Node,
} from '../../../test/topics/topic-cluster.ts';
import type { HearsayEvent } from '../../cluster/protocol/features.ts';
import { makePublishedEvent } from './events/published-event.ts';
import { READY } from '../../../test/support/isolated-node.ts';

test('with 20 % packet loss every node receives all events, in order and once', () => {
  const world = new TopicCluster(1, 0.2);
  const nodes = world.addJoined(12);
  for (let i = 1; i <= 50; i++) {
    publish(nodes[0]!, `${i}`);
    publish(nodes[7]!, `${i}`);
    world.simulation.run(20);
  }
  world.simulation.run(10_000);
  for (const node of nodes) {
    for (const origin of [nodes[0]!, nodes[7]!]) {
      const own = world.receivedBy(node).filter((text) => text.startsWith(`${origin.name} `));
      expect(own).toEqual(numberedEvents(origin, 1, 50));
    }
  }
});

test('members of a mesh take turns in announcing, and still bridge a broken link', () => {
  const world = new TopicCluster(1);
  const nodes = world.addJoined(8);
  const publishAll = (from: number, to: number): void => {
    for (let i = from; i <= to; i++) {
      for (const node of nodes) {
        publish(node, `${i}`);
        world.simulation.run(25);
      }
    }
  };
  publishAll(1, 50);
  expect(nodes[1]!.protocol.topics.counters.announcements).toBeLessThan(200);
  world.simulation.apply({ type: 'one-way-cut', from: ['n0'], to: ['n1'] });
  publishAll(51, 55);
  expect(world.receivedBy(nodes[1]!)).toContain('n0 52');
});

test('events published before links exist and while joining arrive', () => {
  const world = new TopicCluster(2);
  const nodes = world.addJoined(10);
  publish(nodes[3]!, '1');
  const [joining] = world.add(1) as [Node];
  world.simulation.runUntil(() => joining.protocol.live > 1, 10_000);
  publish(joining, '1');
  publish(nodes[5]!, '1');
  world.simulation.run(1000); // Too early for anti-entropy.
  for (const node of nodes) {
    expect(world.receivedBy(node).toSorted()).toEqual(['n10 1', 'n3 1', 'n5 1']);
  }
  expect(
    world
      .receivedBy(joining)
      .map((text) => text.replace(' (replayed)', ''))
      .toSorted(),
  ).toEqual(['n10 1', 'n3 1', 'n5 1']);
});

test('events published before links exist are sent when they open', () => {
  const world = new TopicCluster(11);
  const nodes = world.addJoined(10);
  publish(nodes[3]!, '1');
  expect(nodes[3]!.protocol.topics.degree).toBe(0);
  world.simulation.run(300);
  for (const node of nodes) expect(world.receivedBy(node)).toEqual(['n3 1']);
});

test('a joining node receives old events, marked as replayed, and then new ones', () => {
  const world = new TopicCluster(3);
  const nodes = world.addJoined(5);
  for (let i = 1; i <= 300; i++) publish(nodes[1]!, `${i}`);
  world.simulation.run(5000);
  const [late] = world.add(1) as [Node];
  world.simulation.run(5000);
  publish(nodes[1]!, '301');
  world.simulation.run(2000);
  expect(world.receivedBy(late)).toEqual([
    ...numberedEvents(nodes[1]!, 1, 300).map((text) => `${text} (replayed)`),
    'n1 301',
  ]);
});

test('a replay brings the events of a restarted publisher in the order of its instances', () => {
  for (let seed = 1; seed <= 5; seed++) {
    const world = new TopicCluster(seed);
    const publisher = world.addJoined(3)[1]!;
    for (const text of ['1', '2', '3']) {
      publish(publisher, text);
      world.simulation.run(1000);
      world.simulation.apply({ type: 'restart', node: publisher.name });
      world.simulation.run(5000);
    }
    const [late] = world.add(1) as [Node];
    world.simulation.run(5000);
    expect(world.receivedBy(late)).toEqual(
      numberedEvents(publisher, 1, 3).map((text) => `${text} (replayed)`),
    );
  }
});

test('a replay does not wait for long if the events of another publisher are gone', () => {
  const world = new TopicCluster(14);
  const [origin] = world.addJoined(1) as [Node];
  publish(origin, '1');
  world.simulation.run(100);
  const [joining] = world.add(1) as [Node];
  world.simulation.run(1);
  const ranges = [{ nodeId: '00000000000000ff', first: 1, last: 1 }];
  joining.call(({ topics }, env) => {
    const greeting = { type: 'topic-digest', purpose: 'greeting', checksum: 1, ranges } as const;
    topics.handleMessage(env, origin.self, greeting);
  });
  world.simulation.run(3000);
  expect(world.receivedBy(joining)).toEqual(['n0 1 (replayed)']);
});

test('stored events of a joining node always have a publisher with a name', () => {
  const world = new TopicCluster(3);
  const nodes = world.addJoined(3);
  for (let i = 1; i <= 4100; i++) {
    publish(nodes[1]!, `${i}`);
    if (i % 500 === 0) world.simulation.run(500);
  }
  world.simulation.run(2000);
  const [late] = world.add(1) as [Node];
  const names = new Set<string>();
  const noteNames = (): void => {
    for (const event of late.protocol.topics.storedEvents('t'))
      if ('origin' in event) names.add(event.origin.name);
  };
  while (world.receivedBy(late).length === 0) {
    noteNames();
    world.simulation.run(0.5);
  }
  noteNames();
  expect([...names]).toEqual(['n1']);
  expect(world.receivedBy(late)[0]).toBe('n1 gap 1-4');
});

test('after 20 % of the nodes crash, the others receive all events of live publishers', () => {
  const world = new TopicCluster(4);
  const nodes = world.addJoined(20);
  const published = [nodes[0]!, nodes[6]!];
  for (let i = 1; i <= 100; i++) {
    if (i === 30) {
      for (const node of [1, 5, 9, 13]) world.simulation.apply({ type: 'crash', node: `n${node}` });
    }
    for (const node of published) publish(node, `${i}`);
    world.simulation.run(50);
  }
  world.simulation.run(20_000);
  for (const node of nodes.filter(({ isUp }) => isUp)) {
    for (const origin of published) {
      const own = world.receivedBy(node).filter((text) => text.startsWith(`${origin.name} `));
      expect(own).toEqual(numberedEvents(origin, 1, 100));
    }
  }
});

test('after a partition of a minute both halves receive the events of the other', () => {
  const world = new TopicCluster(5);
  const nodes = world.addJoined(16);
  publish(nodes[0]!, '1');
  world.simulation.run(2000);
  const names = nodes.map(({ name }) => name);
  const groups = [names.slice(0, 8), names.slice(8)];
  world.simulation.apply({ type: 'partition', groups });
  for (let i = 1; i <= 60; i++) {
    publish(nodes[0]!, `${i + 1}`);
    publish(nodes[12]!, `${i}`);
    world.simulation.run(1000);
  }
  world.simulation.apply({ type: 'heal' });
  const before = payloads(nodes);
  world.simulation.run(60_000);
  // Each node lacks 60 events. It fetches them once, instead of receiving them on all links.
  expect(payloads(nodes) - before).toBeLessThan(16 * 60 * 1.1);
  for (const node of nodes) {
    expect(world.receivedBy(node).filter((text) => text.startsWith('n0 '))).toEqual(
      numberedEvents(nodes[0]!, 1, 61),
    );
    expect(world.receivedBy(node).filter((text) => text.startsWith('n12 '))).toEqual(
      numberedEvents(nodes[12]!, 1, 60),
    );
  }
  // Links connect the halves again, not only anti-entropy.
  const half = new Set(nodes.slice(0, 8).map(({ self }) => self));
  const bridges = nodes
    .slice(8)
    .flatMap(({ protocol }) => protocol.topics.neighbours())
    .filter((peer) => half.has(peer));
  expect(bridges.length).toBeGreaterThan(0);
});

test('events too large for a packet are announced, and fetched about once per node', () => {
  const world = new TopicCluster(6);
  const nodes = world.addJoined(12);
  for (let i = 1; i <= 5; i++) publish(nodes[2]!, `${i}`, { bytes: 60_000 });
  world.simulation.run(10_000);
  for (const node of nodes) expect(world.receivedBy(node)).toEqual(numberedEvents(nodes[2]!, 1, 5));
  const sent = nodes.map(({ protocol }) => protocol.topics.counters.payloads);
  expect(sent.reduce((sum, { fetch }) => sum + fetch, 0)).toBeLessThanOrEqual(5 * 11 * 1.5);
});

test('a newer event with the same key replaces unsent ones', () => {
  const world = new TopicCluster(7);
  const nodes = world.addJoined(3);
  publish(nodes[0]!, 'first', { key: 'k' });
  for (let i = 1; i <= 400; i++) publish(nodes[0]!, `${i}`, { key: 'k' });
  publish(nodes[0]!, 'other');
  world.simulation.run(10_000);
  for (const node of nodes.slice(1)) {
    const own = world.receivedBy(node);
    expect(own.slice(-2)).toEqual(['n0 400', 'n0 other']);
    expect(own.length).toBeLessThan(300);
  }
});

test('thousands of events with one key are accepted at once, and push out no others', () => {
  const world = new TopicCluster(13);
  const nodes = world.addJoined(4);
  for (let i = 1; i <= 100; i++) publish(nodes[0]!, `${i}`);
  world.simulation.run(2000);
  const before = payloads(nodes);
  for (let i = 1; i <= 5000; i++) publish(nodes[0]!, `price ${i}`, { key: 'price' });
  publish(nodes[0]!, 'end');
  world.simulation.run(5000);
  const [late] = world.add(1) as [Node];
  world.simulation.run(5000);
  for (const node of nodes)
    expect(world.receivedBy(node).slice(-2)).toEqual(['n0 price 5000', 'n0 end']);
  expect(world.receivedBy(late)).toEqual(
    [...numberedEvents(nodes[0]!, 1, 100), 'n0 price 5000', 'n0 end'].map(
      (text) => `${text} (replayed)`,
    ),
  );
  expect(payloads(nodes) - before).toBeLessThan(1000);
});

test('publish is refused while the queue is full, and events-drained follows', () => {
  const world = new TopicCluster(8);
  const nodes = world.addJoined(4);
  const drained: string[] = [];
  world.simulation.on((host, event) => {
    if ((event as HearsayEvent).type === 'events-drained') drained.push(host.name);
  });
  let taken = 0;
  expect(() => {
    for (; taken < 100_000; taken++) publish(nodes[0]!, `${taken + 1}`);
  }).toThrow(withCode('QUEUE_FULL'));
  expect(taken).toBeGreaterThan(1000);
  world.simulation.run(20_000);
  expect(drained).toEqual(['n0']);
  for (const node of nodes)
    expect(world.receivedBy(node)).toEqual(numberedEvents(nodes[0]!, 1, taken));
});

test.each(['another seed', 'the same seed'])('a later greeting of %s is no replay', (which) => {
  const world = new TopicCluster(14);
  const [seed, origin, joining] = world.addJoined(3) as [Node, Node, Node];
  const from = which === 'the same seed' ? seed.self : origin.self;
  const { nodeId } = origin.call((protocol) => protocol.self);
  publish(origin, '1');
  joining.call((protocol, env) => {
    const reply = { type: 'admit', outcome: 'welcome', generation: 0, streams: 'yes' } as const;
    protocol.receive(env, from, { ...reply, wallMs: Math.floor(env.wallMs), announcement: READY });
    const ranges = [{ nodeId, first: 1, last: 1 }];
    protocol.receive(env, from, { type: 'topic-digest', purpose: 'greeting', checksum: 1, ranges });
  });
  world.simulation.run(2000);
  expect(world.receivedBy(joining)).toEqual(['n1 1']);
});

test('an event that arrives before the greeting of a joining node is delivered after it', () => {
  const world = new TopicCluster(16);
  const [origin] = world.addJoined(1) as [Node];
  const [joining] = world.add(1) as [Node];
  world.simulation.run(1);
  const nodeId = '00000000000000ff';
  const text = { topic: 't', key: '', format: 'bytes', body: Uint8Array.of(1, 53) } as const;
  const event = makePublishedEvent({ seq: 5, form: 'whole', ...text, trace: undefined });
  const runs = [{ origin: { nodeId, name: 'gone' }, events: [event] }];
  const ranges = [{ nodeId, first: 5, last: 5 }];
  joining.call(({ topics }, env) => {
    topics.handleMessage(env, origin.self, { type: 'topic-page', ranges: [], runs });
    const greeting = { type: 'topic-digest', purpose: 'greeting', checksum: 1, ranges } as const;
    topics.handleMessage(env, origin.self, greeting);
  });
  world.simulation.run(1000);
  expect(world.receivedBy(joining)).toEqual(['gone gap 1-4', 'gone 5 (replayed)']);
});

test('a gap names its publisher, even if no event of it has arrived', () => {
  const world = new TopicCluster(15);
  const [node, other, origin] = world.addJoined(3) as [Node, Node, Node];
  const { nodeId } = origin.call((protocol) => protocol.self);
  world.simulation.apply({ type: 'crash', node: origin.name });
  node.call(({ topics }, env) => topics.start(env));
  world.simulation.run(30_000);
  const spans = [{ nodeId, first: 5, last: 9 }];
  const of = { type: 'topic-digest', purpose: 'answer', checksum: 1, ranges: spans } as const;
  node.call(({ topics }, env) => topics.handleMessage(env, other.self, of));
  world.simulation.run(130_000);
  expect(world.receivedBy(node)).toEqual(['n2 gap 1-4']);
});

test('a node that missed expired events receives a gap and the rest', () => {
  const world = new TopicCluster(9);
  const nodes = world.addJoined(4);
  publish(nodes[0]!, '1');
  world.simulation.run(2000);
  world.simulation.apply({ type: 'partition', groups: [['n3'], ['n0', 'n1', 'n2']] });
  for (let i = 2; i <= 5001; i++) {
    publish(nodes[0]!, `${i}`, { bytes: 7925 }); // With its overhead, 8 KiB of the log.
    world.simulation.run(5); // Each in a turn of its own, so that none is packed.
  }
  world.simulation.run(5000);
  world.simulation.apply({ type: 'heal' });
  world.simulation.run(60_000);
  expect(world.receivedBy(nodes[1]!)).toHaveLength(5001);
  const [first, gap, ...rest] = world.receivedBy(nodes[3]!);
  expect(first).toBe('n0 1');
  expect(gap).toBe('n0 gap 2-905');
  expect(rest).toEqual(numberedEvents(nodes[0]!, 906, 5001));
});

test('publish refuses invalid topics, keys and bodies', () => {
  const [node] = new TopicCluster(10).addJoined(1) as [Node];
  const publishing = (topic: string, key: string, bytes: number) => () => {
    const body = new Uint8Array(bytes);
    node.call(({ topics }, env) => topics.publish(env, { topic, key, body, format: 'bytes' }));
  };
  expect(publishing('', '', 0)).toThrow(withCode('BAD_TOPIC'));
  expect(publishing('x'.repeat(129), '', 0)).toThrow(withCode('BAD_TOPIC'));
  expect(publishing('\ud800', '', 0)).toThrow(withCode('BAD_TOPIC'));
  expect(publishing(undefined as never, '', 0)).toThrow(withCode('BAD_TOPIC'));
  expect(publishing('t', 'x'.repeat(129), 0)).toThrow(withCode('BAD_OPTION'));
  expect(publishing('t', 5 as never, 0)).toThrow(withCode('BAD_OPTION'));
  expect(publishing('t', '', 2 ** 20 + 1)).toThrow(withCode('EVENT_TOO_LARGE'));
  expect(publishing('t', '', 2 ** 20)).not.toThrow();
  expect(node.protocol.topics.counters.published).toBe(1);
});

test('many traced events in one packet leave room for their hops', () => {
  const world = new TopicCluster(12);
  const nodes = world.addJoined(12);
  publish(nodes[0]!, 'first');
  world.simulation.run(1000);
  for (let i = 0; i < 60; i++) publish(nodes[0]!, `${i}`, { trace: true });
  world.simulation.run(5000);
  for (const node of nodes) expect(world.receivedBy(node)).toHaveLength(61);
});

/** Number of event bodies sent so far. */
function payloads(nodes: readonly Node[]): number {
  const sent = nodes.flatMap(({ protocol }) => Object.values(protocol.topics.counters.payloads));
  return sent.reduce((sum, count) => sum + count, 0);
}

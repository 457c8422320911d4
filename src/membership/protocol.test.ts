import { expect, test } from 'vitest';
import { UsageError } from '../core/index.ts';
import { IsolatedNode } from '../../test/support/isolated-node.ts';
import { withCode } from '../../test/support/with-code.ts';

const CALM = {
  probeIntervalMs: 1_000_000,
  reconnectIntervalMs: 86_400_000,
  exchangeIntervalMs: 86_400_000,
} as const;

function calm(...names: string[]): IsolatedNode {
  const world = new IsolatedNode(CALM).startAmong(...names);
  world.run(500);
  world.clearEffects();
  return world;
}

// Leaving.

test('a leaving node stops when its departure was broadcast', () => {
  const world = calm('b', 'c', 'd', 'e');
  world.command((node, env) => node.leave(env));
  world.run(1900);
  const told = world.updatesSent('self');
  expect(told.length).toBeGreaterThanOrEqual(4);
  expect(new Set(told.map(({ status }) => status))).toEqual(new Set(['left']));
  expect(world.events).toEqual([{ type: 'departed' }]);
  expect(world.stopped).toBe('left');
});

test('other queued updates delay that by 2 s at most', () => {
  const world = calm('b', 'c', 'd', 'e');
  for (let i = 0; i < 1000; i++) world.gossip('b', world.update(`m${i}`));
  world.command((node, env) => node.leave(env));
  world.run(1990);
  expect(world.stopped).toBe(undefined);
  world.run(20);
  expect(world.stopped).toBe('left');
});

test('a lone node leaves at once', () => {
  const world = calm('b');
  world.gossip('b', world.update('b', 'left'));
  world.clearEffects();
  world.command((node, env) => node.leave(env));
  expect(world.events).toEqual([{ type: 'departed' }]);
  expect(world.stopped).toBe('left');
});

test('a second call of leave changes nothing', () => {
  const world = calm('b', 'c');
  world.command((node, env) => node.leave(env));
  const { length } = world.effects;
  world.command((node, env) => node.leave(env));
  expect(world.effects).toHaveLength(length);
});

test('a leaving node still answers pings, but is no live member', () => {
  const world = calm('b', 'c');
  world.command((node, env) => node.leave(env));
  world.receive('b', { type: 'ping', seq: 1, updates: [] });
  expect(world.sentOf('ack', 'b')).toHaveLength(1);
  expect(world.node.live).toBe(2);
});

// Tags.

test('new tags are broadcast with a higher incarnation', () => {
  const world = calm('b', 'c');
  world.command((node, env) => node.setTags(env, { role: 'cache' }));
  expect(world.node.self).toMatchObject({ tags: { role: 'cache' }, counter: 1 });
  world.run(300);
  expect(world.updatesSent('self')[0]?.info).toMatchObject({
    tags: { role: 'cache' },
    incarnation: 1,
  });
});

test('tags are copied', () => {
  const world = calm('b');
  const tags: Record<string, string> = { a: '1' };
  world.command((node, env) => node.setTags(env, tags));
  tags['a'] = '2';
  expect(world.node.self.tags).toEqual({ a: '1' });
});

test.each([
  ['TAGS_TOO_LARGE', { k: 'v'.repeat(2 ** 20) }],
  ['BAD_OPTION', { k: 5 as unknown as string }],
])('invalid tags are rejected with %s and change nothing', (code, tags) => {
  const world = calm('b');
  const set = (): void => world.command((node, env) => node.setTags(env, tags));
  expect(set).toThrow(UsageError);
  expect(set).toThrow(expect.objectContaining({ code }));
  expect(world.node.self).toMatchObject({ tags: {}, counter: 0 });
});

test('a leaving node rejects new tags', () => {
  const world = calm('b', 'c');
  world.command((node, env) => node.leave(env));
  expect(() => world.command((node, env) => node.setTags(env, {}))).toThrow(
    withCode('NOT_RUNNING'),
  );
});

// Unknown nodes and unexpected input.

test('pings of unknown nodes are answered, unexpected acks are ignored', () => {
  const world = calm('b');
  world.receive('z', { type: 'ping', seq: 1, updates: [] });
  expect(world.sentOf('ack', 'z')).toHaveLength(1);
  world.clearEffects();
  for (const seq of [0, 1, 99_999]) {
    world.receive('z', { type: 'ack', seq, updates: [] });
    world.receive('z', { type: 'nack', seq, failure: 'gone', updates: [] });
    world.failSend(world.route('z'), seq, 'gone');
    world.failSend(world.route('z'), seq, 'refused');
  }
  expect(world.effects).toEqual([]);
});

test('stale timers change nothing', () => {
  const world = calm('b');
  world.clearEffects();
  for (const timer of [1, 2, 3, 4, 5, 7, 8, 13]) {
    for (const arg of [0, 1, 7, 1000]) world.command((node, env) => node.wake(env, timer, arg));
  }
  expect(world.effects).toEqual([]);
});

// Small clusters.

test('a lone node sends nothing', () => {
  const world = new IsolatedNode().start();
  world.run(600_000);
  expect(world.sent).toEqual([]);
  expect(world.events.map(({ type }) => type)).toEqual(['joined']);
});

test('in a cluster of two, a silent member is declared dead after a final probe', () => {
  const world = new IsolatedNode().startAmong('b');
  world.responsive.clear();
  world.run(40_000);
  expect(world.events.map(({ type }) => type)).toEqual([
    'member-suspected',
    'member-failed',
    'isolated',
  ]);
  world.run(60_000);
  expect(world.sentOf('sync').some(({ to }) => to === world.anyoneAt('b'))).toBe(true);
  world.gossip('b', world.update('b', 'alive', { incarnation: 1 }));
  expect(world.status('b')).toBe('alive');
});

test('in a cluster of three, one helper is enough', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.responsive.delete('c');
  const ping = world.untilPinged('c');
  world.runTo(ping.atMs + 500);
  const requests = world.sentOf('ping-request');
  expect(requests.map(({ to }) => to)).toEqual([world.route('b')]);
  const { seq } = ping.message;
  world.failSend(world.route('c'), seq + 1, 'refused');
  world.receive('b', { type: 'nack', seq, failure: 'refused', updates: [] });
  world.run(151);
  expect(world.eventsOf('member-suspected')[0]?.accusers).toHaveLength(2);
  world.run(500); // All others were refused: an eighth of Min.
  expect(world.status('c')).toBe('dead');
});

// Address changes.

test('a node with a new address broadcasts it within a period and refutes from there', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  const { nodeId, generation } = world.node.info;
  world.env.self = world.book.peer('10.0.7.7:7946', nodeId);
  world.run(1300);
  expect(world.node.info).toMatchObject({
    peer: world.env.self,
    nodeId,
    generation: generation,
    incarnation: 1,
  });
  expect(world.updatesSent('self').at(-1)?.info.peer).toBe(world.env.self);
});

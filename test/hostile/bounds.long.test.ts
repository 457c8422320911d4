/** Limits for data that other nodes can create in a node's memory. Rejections are counted. */
import { expect, test } from 'vitest';
import { QUEUED_JOINS_MAX } from '../../src/membership/joining/join-server.ts';
import type { MemberUpdate } from '../../src/membership/members/member-info.ts';
import { IsolatedNode, SYNCING, timersSet } from '../support/isolated-node.ts';

const CALM = {
  probeIntervalMs: 100_000,
  exchangeIntervalMs: 86_400_000,
  reconnectIntervalMs: 86_400_000,
} as const;

function among(...names: string[]): IsolatedNode {
  return new IsolatedNode(CALM).startAmong(...names);
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i);
}

test('limits indirect pings for other members', () => {
  const world = among('b', 'c');
  const target = world.route('c');
  for (const seq of range(3000))
    world.receive('b', { type: 'ping-request', seq, target, updates: [] });
  const { relays, turnedAway } = world.node.load;
  expect([relays, turnedAway.relays]).toEqual([1024, 1976]);
  world.run(100_000);
  expect(world.node.load.relays).toBe(0);
});

test('forgets old connections for indirect pings', () => {
  const world = among('b');
  const dial = (from: number, count: number): void => {
    for (const i of range(count)) {
      const target = world.book.peer(`10.9.${(from + i) >> 8}.${(from + i) & 255}:1`, ID);
      world.receive('b', { type: 'ping-request', seq: 1, target, updates: [] });
      if (i % 1000 === 999) world.run(101_000);
    }
  };
  dial(0, 2000);
  expect(world.node.load.recentStreams).toBeLessThanOrEqual(1001);
});

const ID = '00000000000000bb';

test('limits the open and queued requests of 10,000 joins', () => {
  const world = among('b');
  for (const i of range(10_000)) {
    const peer = world.book.peer(`10.9.${i >> 8}.${i & 255}:1`, ID);
    const info = world.info('new', { peer });
    world.command((node, env) =>
      node.receive(env, peer, { type: 'join', info, announcement: SYNCING }),
    );
  }
  const { joinRequests, turnedAway } = world.node.load;
  expect([joinRequests, turnedAway.joinRequests]).toEqual([1024, 8976 - QUEUED_JOINS_MAX]);
  world.run(5000);
  expect(world.node.load.joinRequests).toBe(0);
});

test('answers at most 64 push-pull requests per second', () => {
  const world = among('b', 'c');
  for (const i of range(1000)) world.receive(`b${i}`, { type: 'sync', checksum: i });
  const want = { type: 'page', updates: [], last: true, wantsReply: true } as const;
  for (const i of range(1000)) world.receive(`c${i}`, want);
  expect(world.sentOf('page')).toHaveLength(64);
  expect(world.node.load.turnedAway.exchanges).toBe(2000 - 64);
  world.run(1000);
  world.receive('b', { type: 'sync', checksum: 1 });
  expect(world.sentOf('page')).toHaveLength(65);
});

test('drops endless member lists if the address book is full', () => {
  const world = among('b', 'c');
  world.env.keeps = false;
  for (const page of range(20)) {
    const updates = range(500).map((i): MemberUpdate => world.update(`${page}-${i}`));
    world.receive('b', { type: 'page', updates: updates, last: false, wantsReply: true });
  }
  expect(world.node.load).toMatchObject({ bufferedUpdates: 0, members: 3 });
  expect(world.node.load.turnedAway.members).toBe(10_000);
});

test('limits updates of incomplete member lists', () => {
  const world = among('b');
  const names = range(3000).map((i) => `m${i}`);
  world.command((node, env) => {
    node.loadMembers(
      env,
      names.map((name) => world.info(name)),
    );
  });
  const updates = names.map((name): MemberUpdate => world.update(name));
  for (const name of names.slice(0, 60)) {
    world.receive(name, { type: 'page', updates: updates, last: false, wantsReply: true });
  }
  const { bufferedUpdates, turnedAway } = world.node.load;
  expect(bufferedUpdates).toBeGreaterThan(100_000);
  expect(bufferedUpdates).toBeLessThanOrEqual(131_072);
  expect(turnedAway.incompletePushPulls).toBeGreaterThan(10);
});

test('many suspicions of one member set few timers', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd', 'e');
  for (const counter of range(2000)) {
    const accusers = ['x', 'y', 'z'].slice(counter % 4).map((name) => `${name}:refused`);
    world.gossip('b', world.suspicion('c', ['b', ...accusers], { incarnation: counter }));
  }
  expect(timersSet(world, 'SuspicionTimeout').length).toBeLessThanOrEqual(8);
  expect(timersSet(world, 'FinalProbe').length).toBeLessThanOrEqual(8);
  world.responsive.delete('c');
  world.run(60_000);
  expect(world.status('c')).toBe('dead');
});

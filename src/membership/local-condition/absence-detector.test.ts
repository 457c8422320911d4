/** A node that was absent for longer than tombstones are kept. */
import { expect, test } from 'vitest';
import { IsolatedNode, timersSet } from '../../../test/support/isolated-node.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

function admitAgain(
  world: IsolatedNode,
  by: string,
  ...pages: ReturnType<IsolatedNode['update']>[]
): void {
  const wallMs = Math.floor(world.env.wallMs);
  world.receive(by, { type: 'admit', outcome: 'welcome', generation: 0, streams: 'yes', wallMs });
  world.receive(by, {
    type: 'page',
    updates: [world.update(by), ...pages],
    last: true,
    wantsReply: false,
  });
}

/** Sent messages as 'type address'. */
function asked(world: IsolatedNode): string[] {
  return world.sent.map(({ to, message }) => `${message.type} ${world.book.addressOf(to)}`);
}

test('after a long pause, a node clears its member list and rejoins', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd');
  world.gossip('b', world.update('d', 'dead'), world.suspicion('c', ['b']));
  world.clearEffects();
  world.stall(DAY_MS + 60_000);
  expect(world.events).toMatchObject([{ type: 'slept', forgotten: 2 }]);
  expect(asked(world)).toEqual(['join 10.0.1.1:7946', 'join 10.0.1.2:7946']);
  expect([...world.node.members()]).toEqual([]);
  for (const name of ['b', 'c', 'd']) expect(world.keeps(world.route(name))).toBe(0);
  world.run(500);
  world.receive('b', { type: 'ping', seq: 1, updates: [] });
  expect(world.sentOf('ack')[0]?.message.updates).toEqual([]);
});

test('messages that waited during the pause are neither applied nor answered', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.env.advance(DAY_MS + 60_000);
  world.gossip('b', world.update('z'), world.update('c', 'alive', { incarnation: 3 }));
  world.receive('b', { type: 'ping', seq: 1, updates: [world.update('y')] });
  expect([world.events, world.sent]).toEqual([[], []]);
  world.run(1);
  expect(world.events).toMatchObject([{ type: 'slept', forgotten: 2 }]);
  expect([...world.node.members()]).toEqual([]);
  world.receive('b', { type: 'ping', seq: 2, updates: [] });
  expect(world.sentOf('ack')).toMatchObject([{ message: { seq: 2, updates: [] } }]);
});

test('a jump of the wall clock reveals that the machine was suspended', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.run(2000);
  world.env.wallMs += DAY_MS + 3000; // Counted in seconds.
  world.run(1000);
  expect(world.eventsOf('slept')).toMatchObject([{ forMs: expect.closeTo(DAY_MS + 2000, -4) }]);
  expect(world.sentOf('join')).toHaveLength(2);
});

test.each([0.9 * DAY_MS, -365 * DAY_MS])(
  'a wall clock change of %i ms does not count as an absence',
  (byMs) => {
    const world = new IsolatedNode().startAmong('b', 'c');
    world.run(2000);
    world.env.wallMs += byMs;
    world.run(10_000);
    expect(world.events).toEqual([]);
  },
);

test('after a shorter pause, a node keeps its member list', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.stall(0.9 * DAY_MS);
  world.run(5000);
  expect(world.eventsOf('slept')).toEqual([]);
  expect(world.node.live).toBe(3);
});

test('it rejoins as the same instance, with a higher incarnation than others reported', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  const { nodeId, generation, firstGeneration } = world.node.info;
  world.stall(2 * DAY_MS);
  const dead = world.updateAboutSelf('dead', { incarnation: 4 });
  admitAgain(world, 'b', world.update('c'), dead);
  expect(world.eventsOf('joined')).toMatchObject([{ members: 3 }]);
  expect(world.eventsOf('member-joined').map(({ member }) => member.name)).toEqual(['b', 'c']);
  expect(world.node.info).toMatchObject({
    nodeId,
    generation: generation,
    firstGeneration: firstGeneration,
    incarnation: 5,
  });
  world.run(500);
  expect(world.updatesSent('self').at(-1)).toMatchObject({
    status: 'alive',
    info: { incarnation: 5 },
  });
});

test('after rejoining, each timer runs once, not twice', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.stall(2 * DAY_MS);
  admitAgain(world, 'b', world.update('c'));
  world.clearEffects();
  world.run(60_000);
  expect(timersSet(world, 'ProbePeriod').length).toBeLessThanOrEqual(61);
  expect(timersSet(world, 'PushPull').length).toBeLessThanOrEqual(3);
});

test('it stops if another node has taken its name', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.stall(2 * DAY_MS);
  world.receive('b', {
    type: 'admit',
    outcome: 'name-taken',
    generation: 0,
    streams: 'yes',
    wallMs: 0,
  });
  expect(world.stopped).toBe('name-taken');
});

test('without a reply it continues alone, and tries the old addresses for a while', () => {
  const world = new IsolatedNode({ tombstoneMs: HOUR_MS }).startAmong('b');
  world.responsive.clear();
  world.stall(2 * HOUR_MS);
  world.run(20_000);
  expect(world.eventsOf('joined')).toMatchObject([{ members: 1 }]);
  world.clearEffects();
  world.run(600_000);
  expect(world.sentOf('sync').length).toBeGreaterThan(40);
  expect(world.sentOf('sync').every(({ to }) => to === world.anyoneAt('b'))).toBe(true);
  world.run(HOUR_MS);
  world.clearEffects();
  world.run(600_000);
  expect(world.sent).toEqual([]);
});

test('refused connections do not count as messages from others', () => {
  const names = [...'bcdefghijklm'];
  const world = new IsolatedNode({ tombstoneMs: MINUTE_MS, accusers: 2 }).startAmong(...names);
  world.responsive.clear();
  for (let seconds = 0; seconds < 80; seconds++) {
    for (const name of names) {
      if (world.eventsOf('slept').length === 0) world.failSend(world.route(name), 0, 'refused');
    }
    world.run(1000);
  }
  expect(world.eventsOf('member-failed')).toEqual([]);
  expect(world.eventsOf('slept')).toMatchObject([{ forgotten: names.length }]);
});

test('a node that is paused while leaving has left', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.command((node, env) => node.leave(env));
  world.stall(2 * DAY_MS);
  world.run(10_000);
  expect(world.stopped).toBe('left');
  expect(world.sentOf('join')).toEqual([]);
});

function rejoinedAfterJump(statusOfC: 'dead' | 'left' | 'evicted'): IsolatedNode {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.gossip('b', world.update('c', statusOfC));
  world.env.wallMs += 2 * DAY_MS;
  world.run(2000);
  expect(world.eventsOf('slept')).toHaveLength(1);
  admitAgain(world, 'b');
  return world;
}

test.each([
  ['dead', 'suspect'],
  ['left', 'alive'],
  ['evicted', 'alive'],
] as const)('after a clock jump, old gossip does not turn %s into %s', (ended, reported) => {
  const world = rejoinedAfterJump(ended);
  world.gossip('b', world.update('c', reported));
  expect(world.status('c')).toBeUndefined();
});

test('after a suspension, a node accepts a member that it had wrongly assumed dead', () => {
  const world = rejoinedAfterJump('dead');
  world.gossip('b', world.update('c'));
  expect(world.status('c')).toBe('alive');
});

test('after a clock jump, a tombstone does not block another instance of its name', () => {
  const world = rejoinedAfterJump('left');
  const peer = world.book.peer(world.address('c'), '00000000000000cc');
  const generation = world.update('c').info.generation - 1;
  world.gossip('b', world.update('c', 'alive', { peer, generation }));
  expect(world.status('c')).toBe('alive');
});

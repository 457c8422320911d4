/** Bugs that the search over random faults has found, each reduced to one node. */
import { expect, test } from 'vitest';
import { admit, lastPage, newcomer, SEEDS } from '../../test/membership/joining-node.ts';
import { IsolatedNode, timersSet } from '../../test/support/isolated-node.ts';
import { encodeAddress, encodeGeneration } from './contract/saved-records.ts';

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;

test('a member whose tombstone expired is added again by the next update', () => {
  const world = new IsolatedNode({ tombstoneMs: 60_000 }).startAmong('b', 'c');
  world.responsive.delete('c');
  const alive = world.update('c', 'alive', { incarnation: 1 });
  world.gossip('b', alive, world.update('c', 'dead', { incarnation: 1 }));
  world.run(200_000);
  expect(world.status('c')).toBe(undefined);
  world.gossip('b', alive); // The same update again: it was once skipped as a repeated one.
  expect(world.status('c')).toBe('alive');
});

test.each(['suspect', 'dead'] as const)(
  'a death reported by a %s member counts as a suspicion',
  (status) => {
    const world = new IsolatedNode().startAmong('b', 'c', 'd');
    world.gossip('c', { ...world.update('b', status), accusers: [{ by: 'c', met: 'silence' }] });
    world.gossip('b', world.update('d', 'dead'));
    expect(world.status('d')).toBe('suspect');
    expect(world.eventsOf('member-suspected').at(-1)).toMatchObject({
      member: { name: 'd' },
      accusers: [],
    });
    world.gossip('c', world.update('d', 'dead')); // From a reporter that is not suspected.
    expect(world.status('d')).toBe('dead');
  },
);

test('a joining node that gets a push-pull request sends one join request back', () => {
  const world = new IsolatedNode({ seeds: ['10.9.0.1:7946'] }).start();
  world.clearEffects();
  world.receive('b', { type: 'sync', checksum: 1 });
  world.receive('b', { type: 'sync', checksum: 1 });
  expect(world.sentOf('join').map(({ to }) => to)).toEqual([world.anyoneAt('b')]);
  for (let i = 0; i < 200; i++) world.receive(`m${i}`, { type: 'sync', checksum: 1 });
  expect(world.sentOf('join').length).toBeLessThanOrEqual(64); // No further requests.
});

test('a node isolated for longer than tombstones are kept rejoins', () => {
  const names = Array.from({ length: 40 }, (_, i) => `m${i}`);
  const world = new IsolatedNode({ tombstoneMs: 60_000 }).startAmong(...names);
  world.silenceOthers();
  world.run(59_000);
  expect(world.eventsOf('slept')).toEqual([]);
  world.run(12_000);
  expect(world.eventsOf('slept')).toHaveLength(1);
  expect([...world.node.members()]).toEqual([]);
});

test('a node that was always alone does not rejoin', () => {
  const world = new IsolatedNode({ tombstoneMs: 60_000 }).start();
  world.run(600_000);
  expect(world.events.map(({ type }) => type)).toEqual(['joined']);
});

// Clocks.

test('a node that sends a generation one year ahead is sent the cluster time', () => {
  const world = new IsolatedNode().startAmong('b');
  const start = Math.floor(world.env.wallMs) + YEAR_MS;
  const news = [world.update('c', 'alive', { generation: start })];
  world.receive('c', { type: 'page', updates: news, last: true, wantsReply: true });
  expect(world.sentOf('admit', 'c')).toMatchObject([
    { message: { outcome: 'welcome', wallMs: Math.floor(world.env.wallMs) } },
  ]);
  world.clearEffects();
  world.receive('b', { type: 'page', updates: news, last: true, wantsReply: true });
  expect(world.sentOf('admit', 'b')).toMatchObject([{ message: { generation: 0 } }]);
  world.clearEffects();
  world.receive('b', { type: 'page', updates: [], last: true, wantsReply: true });
  expect(world.sentOf('admit')).toEqual([]);
});

test('a first member with a clock one year ahead takes over the reported time', () => {
  const world = new IsolatedNode().start();
  const wallMs = Math.floor(world.env.wallMs) - YEAR_MS;
  world.gossip('b', world.update('b', 'alive', { generation: wallMs - 1000 }));
  const admit = { type: 'admit', outcome: 'welcome', streams: 'unknown', wallMs } as const;
  world.receive('b', { ...admit, generation: wallMs - 5 });
  expect(world.node.info).toMatchObject({ generation: wallMs, firstGeneration: wallMs });
  world.run(300);
  expect(world.updatesSent('self').at(-1)?.info.generation).toBe(wallMs);
});

test('it keeps its time if it has accepted other nodes', () => {
  const world = new IsolatedNode().start();
  const { generation } = world.node.info;
  world.responsive.add('b');
  world.receive('b', { type: 'join', info: world.info('b') });
  world.run(1000);
  expect(world.sentOf('admit', 'b')).toHaveLength(1);
  const wallMs = generation - YEAR_MS;
  const admit = { type: 'admit', outcome: 'welcome', streams: 'unknown' } as const;
  world.receive('x', { ...admit, generation: 0, wallMs });
  expect(world.node.info.generation).toBe(generation);
});

test('a joining node that accepts another one does not send its time', () => {
  const world = new IsolatedNode({ seeds: ['10.9.0.1:7946'] }).start();
  world.responsive.add('b');
  world.receive('b', { type: 'join', info: world.info('b') });
  world.run(900);
  expect(world.sentOf('admit', 'b')).toMatchObject([{ message: { wallMs: 0 } }]);
  world.receive('b', {
    type: 'admit',
    outcome: 'welcome',
    streams: 'yes',
    generation: 0,
    wallMs: 0,
  });
  expect(world.node.info.generation).toBe(1_700_000_000_000);
});

test('a generation saved with a wrong clock does not prevent a join', () => {
  const start = 1_700_000_000_000 + YEAR_MS;
  const saved = [encodeGeneration(start)];
  const world = new IsolatedNode({ seeds: ['10.0.1.1:7946'] }, { saved });
  world.route('s1');
  world.start();
  const wallMs = Math.floor(world.env.wallMs);
  const admit = { type: 'admit', outcome: 'welcome', streams: 'yes' } as const;
  world.receive('s1', { ...admit, generation: 0, wallMs });
  expect(world.node.info.generation).toBe(wallMs);
});

test('a first member with a clock one year behind takes over the reported time', () => {
  const world = new IsolatedNode().start();
  const wallMs = Math.floor(world.env.wallMs) + YEAR_MS;
  const admit = { type: 'admit', outcome: 'welcome', streams: 'unknown', wallMs } as const;
  world.receive('b', { ...admit, generation: wallMs - 5 });
  expect(world.node.info.generation).toBe(wallMs - 4); // Above its saved generation.
  world.gossip('b', world.update('b', 'alive', { generation: wallMs - 1000 }));
  expect(world.status('b')).toBe('alive');
});

test('a confirmed member answers an old time with its own', () => {
  const world = new IsolatedNode().start();
  world.responsive.add('b');
  world.receive('b', { type: 'join', info: world.info('b') });
  world.run(1000);
  world.gossip('b', world.update('c'));
  world.clearEffects();
  const wallMs = Math.floor(world.env.wallMs) - YEAR_MS;
  const admit = { type: 'admit', outcome: 'welcome', streams: 'unknown', generation: 0 } as const;
  world.receive('c', { ...admit, wallMs });
  expect(world.sentOf('admit', 'c')).toMatchObject([
    { message: { wallMs: Math.floor(world.env.wallMs), generation: world.info('c').generation } },
  ]);
  world.clearEffects();
  world.receive('c', { ...admit, wallMs: wallMs + 2 * YEAR_MS }); // It keeps its generation.
  expect(world.sentOf('admit')).toEqual([]);
});

test('a node that joins with a full address book goes on trying its saved addresses', () => {
  const world = newcomer({ seeds: [] }, { saved: SEEDS.map(encodeAddress) });
  world.env.keeps = false;
  admit(world);
  lastPage(world);
  world.env.keeps = true;
  world.run(60_000);
  expect(world.sentOf('sync').map(({ to }) => to)).toContain(world.anyoneAt('s1'));
});

test('a newcomer announces itself to a seed that replies after the join', () => {
  const world = newcomer();
  world.command((node, env) => node.startInitialSync(env));
  for (const seed of ['s1', 's2']) {
    admit(world, seed);
    lastPage(world, seed);
  }
  expect(world.sentOf('page', 's2')).toMatchObject([
    { message: { updates: [{ info: { name: 'self' } }] } },
  ]);
});

test('a leave is also announced by stream, because UDP may be blocked', () => {
  const world = new IsolatedNode().startAmong('b');
  world.command(({ data }, env) => data.set(env, 'k', { kind: 'bytes', bytes: Uint8Array.of(1) }));
  world.command((node, env) => node.leave(env, 100));
  world.run(3000);
  expect(world.sentOf('page', 'b')).toMatchObject([{ message: { updates: [{ status: 'left' }] } }]);
});

test('an unknown member that goes on probing gets a push-pull request', () => {
  const world = new IsolatedNode().startAmong('b');
  world.receive('x', { type: 'ping', seq: 1, updates: [] });
  world.run(6000);
  expect(world.sentOf('sync', 'x')).toEqual([]);
  world.receive('x', { type: 'ping', seq: 2, updates: [] });
  expect(world.sentOf('sync', 'x')).toHaveLength(1);
});

test('helpers are asked once, however many packets show that a probed member is gone', () => {
  const world = new IsolatedNode({ quality: false }).startAmong('b', 'c', 'd', 'e', 'f', 'g');
  world.silenceOthers();
  while (world.eventsOf('member-suspected').length === 0) world.run(1);
  world.gossip('b');
  const probed = new Set(world.sentOf('ping').map(({ to }) => to));
  const requestsAfterFailures = (): number => {
    world.clearEffects();
    for (const peer of probed) world.failSend(peer, 0, 'gone');
    return world.sentOf('ping-request').length;
  };
  expect(requestsAfterFailures()).toBeGreaterThan(0);
  expect(requestsAfterFailures()).toBe(0);
});

test('each of many suspicions in a row takes only a few timers', () => {
  const names = Array.from({ length: 40 }, (_, i) => `m${i}`);
  const world = new IsolatedNode().startAmong('b', ...names);
  for (const name of names) {
    world.gossip('b', world.suspicion(name, ['b']));
    world.run(200);
  }
  expect(timersSet(world, 'SuspicionTimeout').length).toBeLessThan(5 * names.length);
});

import { expect, test } from 'vitest';
import { report } from '../../../test/membership/discovery.ts';
import { GENERATION_MAX } from '../members/member-info.ts';
import type { Peer } from '../../core/index.ts';
import { IsolatedNode, SYNCING, timersSet } from '../../../test/support/isolated-node.ts';
import { admit, lastPage, newcomer, SEEDS } from '../../../test/membership/joining-node.ts';
import { encodeAddress, encodeGeneration, loadSaved } from '../contract/saved-records.ts';

function silent(world: IsolatedNode): boolean {
  return world.sent.every(({ message }) => message.type === 'join');
}

test('without seeds, a node starts a cluster, after it has saved its generation', () => {
  const world = new IsolatedNode().start();
  expect(world.node.info).toMatchObject({
    generation: 1_700_000_000_000,
    firstGeneration: 1_700_000_000_000,
  });
  expect(world.effects[0]).toMatchObject({ type: 'save', durable: true });
  expect(loadSaved(world.saved).generation).toBe(1_700_000_000_000);
  expect(world.events).toEqual([{ type: 'joined', members: 1 }]);
  world.run(60_000);
  expect(world.sent).toEqual([]);
});

test('the own address is not a seed', () => {
  const world = new IsolatedNode({ seeds: ['10.0.0.1:7946'] }).start();
  expect(world.events).toMatchObject([{ type: 'joined' }]);
});

test('a node waits while its seeds have no address, and contacts them once they have one', () => {
  const world = new IsolatedNode({ awaitsSeeds: true }).start();
  world.run(60_000);
  expect(world.sent).toEqual([]);
  expect(world.events).toEqual([]);
  report(world, { addresses: SEEDS });
  expect(world.sentOf('join').map(({ to }) => to)).toEqual([
    world.anyoneAt('s1'),
    world.anyoneAt('s2'),
  ]);
});

test('a node whose only seed is itself starts a cluster', () => {
  const world = new IsolatedNode({ awaitsSeeds: true }).start();
  report(world, { addresses: ['10.0.0.1:7946'] });
  expect(world.events).toMatchObject([{ type: 'joined', members: 1 }]);
});

test('while its seeds have no address, a node tries the saved addresses', () => {
  const saved = SEEDS.map(encodeAddress);
  const world = new IsolatedNode({ awaitsSeeds: true }, { saved }).start();
  world.run(60_000);
  expect(world.sentOf('join').length).toBeGreaterThan(10);
  admit(world);
  lastPage(world);
  expect(world.events.at(-1)).toMatchObject({ type: 'joined', members: 2 });
});

test('a joining node contacts new seeds at once, unless a seed has accepted it', () => {
  const world = newcomer();
  const third = world.address('s3');
  report(world, { addresses: [SEEDS[0]!, third] });
  expect(world.sentOf('join').map(({ to }) => to)).toEqual([
    world.anyoneAt('s1'),
    world.anyoneAt('s2'),
    world.anyoneAt('s3'),
  ]);
  admit(world, 's1');
  report(world, { addresses: [SEEDS[1]!] });
  expect(world.sentOf('join')).toHaveLength(3);
  lastPage(world, 's1');
  expect(world.events.at(-1)).toMatchObject({ type: 'joined', members: 2 });
});

test('join requests go to all seeds at once by TCP, and nothing goes to others', () => {
  const world = newcomer();
  expect(world.sentOf('join').map(({ to }) => to)).toEqual([
    world.anyoneAt('s1'),
    world.anyoneAt('s2'),
  ]);
  const tokens = world.sentOf('join').map(({ token }) => token);
  expect(new Set(tokens).size).toBe(2);
  expect(Math.min(...tokens)).toBeGreaterThan(0);
  world.run(900);
  expect(silent(world)).toBe(true);
  expect([...world.node.members()]).toEqual([]);
  expect(world.saved).toEqual([]);
});

test('join requests are repeated after 1, 2, 4, 8 and 10 s, with up to 25 % jitter', () => {
  const world = newcomer();
  world.run(60_000);
  const times = world.sentOf('join').map(({ atMs }) => atMs);
  const rounds = times.filter((_, i) => i % 2 === 0);
  [1000, 2000, 4000, 8000, 10_000, 10_000].forEach((waitMs, i) => {
    const waited = rounds[i + 1]! - rounds[i]!;
    expect(waited).toBeGreaterThanOrEqual(waitMs);
    expect(waited).toBeLessThanOrEqual(waitMs * 1.25);
  });
});

test('of many seeds, 64 more are asked after a second, or when all requests have failed', () => {
  const world = new IsolatedNode({ awaitsSeeds: true }).start();
  const seeds = Array.from({ length: 200 }, (_, i) => `10.2.0.${i}:7946`);
  report(world, { addresses: seeds });
  const asked = (): number => new Set(world.sentOf('join').map(({ to }) => to)).size;
  world.run(300);
  expect(asked()).toBe(64);
  world.run(1000);
  expect(asked()).toBe(128);
  for (const { to, token } of world.sentOf('join').slice(64)) world.failSend(to, token, 'refused');
  expect(asked()).toBe(192);
  world.run(1300);
  expect(asked()).toBe(200);
});

test('after the last page, a node saves its generation, then announces itself to the seed', () => {
  const world = newcomer();
  admit(world);
  expect(silent(world)).toBe(true);
  lastPage(world, 's1', 'b', 'c');
  expect(world.eventsOf('joined')).toEqual([{ type: 'joined', members: 4 }]);
  expect(world.node.info.streams).toBe('yes');
  const saved = world.effects.findIndex((one) => one.type === 'save' && one.durable);
  const told = world.effects.findIndex(
    (one) => one.type === 'sendReliably' && one.message.type === 'page',
  );
  expect(saved).toBeGreaterThanOrEqual(0);
  expect(told).toBeGreaterThan(saved);
  expect(world.sentOf('page', 's1').map(({ message }) => message)).toMatchObject([
    { updates: [{ info: { name: 'self' }, status: 'alive' }], last: true, wantsReply: false },
  ]);
  expect(loadSaved(world.saved).addresses).toEqual(
    ['s1', 'b', 'c'].map((name) => world.address(name)),
  );
});

test('a joined node broadcasts itself, but not the received member list', () => {
  const world = newcomer();
  admit(world);
  lastPage(world, 's1', 'b', 'c');
  world.clearEffects();
  for (const name of ['s1', 'b', 'c']) world.responsive.add(name);
  world.run(3000);
  expect(world.updatesSent('self').length).toBeGreaterThan(0);
  expect([
    ...world.updatesSent('b'),
    ...world.updatesSent('c'),
    ...world.updatesSent('s1'),
  ]).toEqual([]);
});

test('a join completes with the last page of the seed that accepted the node', () => {
  const world = newcomer();
  admit(world, 's1');
  world.receive('s1', {
    type: 'page',
    updates: [world.update('b')],
    last: false,
    wantsReply: false,
  });
  lastPage(world, 's2');
  expect(world.eventsOf('joined')).toEqual([]);
  lastPage(world, 's1');
  expect(world.eventsOf('joined')).toHaveLength(1);
  lastPage(world, 's1');
  expect(world.eventsOf('joined')).toHaveLength(1);
});

test('a node that is one of its seeds, at another address, joins through the others', () => {
  const world = newcomer();
  const acceptItself = (): void => {
    const reply = { generation: 0, streams: 'yes', wallMs: 0, announcement: SYNCING } as const;
    const messages = [
      { type: 'admit', outcome: 'welcome', ...reply },
      { type: 'page', updates: [], last: true, wantsReply: false },
    ] as const;
    for (const message of messages) {
      world.command((node, env) => node.receive(env, env.self, message));
    }
  };
  acceptItself();
  world.run(1300);
  acceptItself();
  expect(world.eventsOf('joined')).toEqual([]);
  world.run(2500); // No other seed answers.
  acceptItself();
  expect(world.eventsOf('joined')).toEqual([{ type: 'joined', members: 1 }]);
});

test('pages before an acceptance complete nothing', () => {
  const world = newcomer();
  lastPage(world, 's1');
  expect(world.eventsOf('joined')).toEqual([]);
});

test('if the accepting seed falls silent, the next round starts from the beginning', () => {
  const world = newcomer();
  admit(world, 's1');
  world.run(1300); // It may still send its member list.
  expect(world.sentOf('join').length).toBe(2);
  world.run(2500);
  expect(world.sentOf('join').length).toBe(4);
  admit(world, 's2');
  lastPage(world, 's2');
  expect(world.eventsOf('joined')).toHaveLength(1);
  world.clearEffects();
  world.run(30_000);
  expect(world.sentOf('join')).toEqual([]);
});

// Generation.

test('a new generation is above the saved one and the one in the join reply', () => {
  const saved = [encodeGeneration(1_700_040_000_000)];
  const world = newcomer({}, { saved });
  expect(world.node.info).toMatchObject({ generation: 1_700_040_000_001, incarnation: 0 });
  admit(world, 's1', 1_700_080_000_000);
  lastPage(world);
  expect(world.node.info).toMatchObject({
    generation: 1_700_080_000_001,
    firstGeneration: 1_700_080_000_001,
  });
  expect(loadSaved(world.saved).generation).toBe(1_700_080_000_001);
});

test('a join reply with a generation more than a day ahead is ignored', () => {
  const world = newcomer();
  admit(world, 's1', GENERATION_MAX);
  lastPage(world);
  expect(world.eventsOf('joined')).toEqual([]);
  expect(world.eventsOf('start-refused')).toMatchObject([{ name: 'self', start: GENERATION_MAX }]);
  expect(world.node.info.generation).toBe(1_700_000_000_000);
});

test('a node with a clock one year behind takes over the cluster time', () => {
  const world = newcomer();
  const yearOnMs = 1_700_000_000_000 + 365 * 86_400_000;
  world.receive('s1', {
    type: 'admit',
    outcome: 'welcome',
    generation: 0,
    streams: 'yes',
    wallMs: yearOnMs,
  });
  const b = world.update('b', 'alive', { generation: yearOnMs, firstGeneration: yearOnMs });
  world.receive('s1', {
    type: 'page',
    updates: [world.update('s1'), b],
    last: true,
    wantsReply: false,
  });
  expect(world.status('b')).toBe('alive');
  expect(world.node.info.generation).toBe(1_700_000_000_000);
  expect(world.eventsOf('start-refused')).toEqual([]);
});

test('a node with a clock one year ahead uses the cluster time for its generation', () => {
  const world = newcomer();
  const yearAgoMs = 1_700_000_000_000 - 365 * 86_400_000;
  world.receive('s1', {
    type: 'admit',
    outcome: 'welcome',
    generation: 0,
    streams: 'yes',
    wallMs: yearAgoMs,
  });
  lastPage(world);
  expect(world.node.info).toMatchObject({ generation: yearAgoMs, firstGeneration: yearAgoMs });
});

test('an old generation in a join reply changes nothing', () => {
  const world = newcomer();
  admit(world, 's1', 1_500_000_000_000);
  lastPage(world);
  expect(world.node.info).toMatchObject({
    generation: 1_700_000_000_000,
    firstGeneration: 1_700_000_000_000,
  });
});

test('a later generation from another seed raises generation, but not firstGeneration', () => {
  const world = newcomer();
  admit(world, 's1');
  lastPage(world);
  admit(world, 's2', 1_700_080_000_000);
  expect(world.node.info).toMatchObject({
    generation: 1_700_080_000_001,
    firstGeneration: 1_700_000_000_000,
  });
  world.run(300);
  expect(world.updatesSent('self').at(-1)?.info.generation).toBe(1_700_080_000_001);
});

test('the join reply tells a node if TCP connections reach it', () => {
  for (const streams of ['yes', 'no'] as const) {
    const world = newcomer();
    admit(world, 's1', 0, streams);
    lastPage(world);
    expect(world.updatesSent('self')[0]?.info.streams).toBe(streams);
  }
});

// Failures.

test('a node stops if its name is taken', () => {
  const world = newcomer();
  world.receive('s1', {
    type: 'admit',
    outcome: 'name-taken',
    generation: 0,
    streams: 'yes',
    wallMs: 0,
  });
  expect(world.events).toEqual([
    { type: 'name-conflict', name: 'self', yields: true },
    { type: 'join-failed', code: 'NAME_TAKEN', seed: SEEDS[0], final: true },
  ]);
  expect(world.stopped).toBe('name-taken');
});

test('a member ignores a reply that its name is taken', () => {
  const world = newcomer();
  admit(world);
  lastPage(world);
  world.clearEffects();
  world.receive('s2', {
    type: 'admit',
    outcome: 'name-taken',
    generation: 0,
    streams: 'yes',
    wallMs: 0,
  });
  expect(world.stopped).toBe(undefined);
  expect(world.events).toEqual([]);
});

const joinsTo = (world: IsolatedNode, name: string) =>
  world.sentOf('join').filter(({ to }) => to === world.anyoneAt(name));

/** Lets the last join request to s1 fail. The seed then answers the ping. */
function failLastJoin(world: IsolatedNode, why: 'refused' | 'lost' | 'gone' = 'refused'): void {
  world.failSend(world.anyoneAt('s1'), joinsTo(world, 's1').at(-1)!.token, why);
  const ping = world.sentOf('ping').at(-1);
  expect(ping?.to).toBe(world.anyoneAt('s1'));
  world.receive('s1', { type: 'ack', seq: ping!.message.seq, updates: [] });
}

test.each(['refused', 'lost', 'gone'] as const)(
  'a seed that was %s before it was up is asked again as soon as it answers a ping',
  (why) => {
    const world = newcomer();
    failLastJoin(world, why);
    expect(joinsTo(world, 's1')).toHaveLength(2);
    expect(world.eventsOf('join-failed').map(({ code }) => code)).toEqual(['UNREACHABLE']);
  },
);

test('a seed that answers pings for 2 s, but no streams, is reported', () => {
  const codes = (world: IsolatedNode) => world.eventsOf('join-failed').map(({ code }) => code);
  const world = newcomer();
  failLastJoin(world);
  world.run(1900);
  failLastJoin(world);
  expect(codes(world)).not.toContain('STREAM_BLOCKED');
  world.run(2000);
  failLastJoin(world);
  expect(codes(world)).toContain('STREAM_BLOCKED');
});

test('after a local failure, the seed gets no ping', () => {
  const world = newcomer();
  const [join] = world.sentOf('join');
  world.failSend(world.anyoneAt('s1'), join!.token, 'local');
  expect(world.eventsOf('join-failed')).toMatchObject([{ code: 'UNREACHABLE', final: false }]);
  expect(world.sentOf('ping')).toEqual([]);
});

// Saved addresses.

test('saved addresses are tried three times, then the node starts a cluster', () => {
  const saved = ['10.0.1.1:7946', '10.0.1.2:7946'].map(encodeAddress);
  const world = new IsolatedNode({}, { saved });
  world.route('s1');
  world.start();
  world.run(6900);
  expect(world.sentOf('join').map(({ to }) => world.book.addressOf(to))).toEqual([
    ...SEEDS,
    ...SEEDS,
    ...SEEDS,
  ]);
  expect(world.events).toEqual([]);
  world.run(2000);
  expect(world.events).toEqual([{ type: 'joined', members: 1 }, { type: 'isolated' }]);
});

test('with seeds, a node repeats its join requests forever, also to saved addresses', () => {
  const saved = [encodeAddress('10.0.1.9:7946')];
  const world = newcomer({}, { saved });
  world.run(120_000);
  expect(world.sentOf('join').length % 3).toBe(0);
  expect(world.sentOf('join').length).toBeGreaterThan(30);
  expect(world.eventsOf('joined')).toEqual([]);
});

// After the join.

/** Prevents other push-pulls. */
const CALM = { exchangeIntervalMs: 86_400_000, reconnectIntervalMs: 86_400_000 } as const;

test('a node sends push-pull requests 1, 2 and 4 s after joining', () => {
  const world = newcomer(CALM);
  admit(world);
  lastPage(world, 's1', 'b', 'c');
  world.clearEffects();
  for (const name of ['s1', 'b', 'c']) world.responsive.add(name);
  world.run(10_000);
  expect(world.sentOf('sync').map(({ atMs }) => Math.round(atMs))).toEqual([1000, 2000, 4000]);
  expect(
    world.sentOf('sync').every(({ message }) => message.checksum === world.node.checksum()),
  ).toBe(true);
});

// Two joining nodes that are seeds of each other.

test('a joining node accepts another one and sends its own entry, but stays unjoined', () => {
  const world = newcomer();
  world.receive('s1', { type: 'join', info: world.info('s1') });
  const [probe] = world.sentOf('probe', 's1');
  world.receive('s1', { type: 'ack', seq: probe!.message.seq, updates: [] });
  expect(world.sentOf('admit', 's1')).toMatchObject([{ message: { outcome: 'welcome' } }]);
  expect(world.sentOf('page', 's1')).toMatchObject([
    { message: { updates: [{ info: { name: 'self' }, status: 'alive' }], last: true } },
  ]);
  expect(world.eventsOf('joined')).toEqual([]);
});

test('a joining node also contacts nodes that it has accepted', () => {
  const world = newcomer();
  world.receive('late', {
    type: 'page',
    updates: [world.update('late')],
    last: true,
    wantsReply: false,
  });
  world.clearEffects();
  world.run(1500);
  expect(world.sentOf('join').map(({ to }) => to)).toEqual(
    ['s1', 's2', 'late'].map((name) => world.anyoneAt(name)),
  );
});

test('a joining node contacts a member that sends it a push-pull request, once per round', () => {
  const world = newcomer();
  world.clearEffects();
  for (let i = 0; i < 3; i++) world.receive('member', { type: 'sync', checksum: 1 });
  expect(world.sentOf('join').map(({ to }) => to)).toEqual([world.anyoneAt('member')]);
  admit(world, 'member');
  lastPage(world, 'member');
  expect(world.eventsOf('joined')).toEqual([{ type: 'joined', members: 2 }]);
});

test('the announced entry replaces the one sent before the join', () => {
  const world = newcomer();
  world.receive('s1', { type: 'join', info: world.info('s1') });
  const [probe] = world.sentOf('probe', 's1');
  world.receive('s1', { type: 'ack', seq: probe!.message.seq, updates: [] });
  const [before] = world.updatesSent('self');
  admit(world, 's1', 0, 'yes');
  lastPage(world);
  world.run(10); // The previous list leaves first.
  const after = world.updatesSent('self').at(-1);
  expect([before?.info.streams, after?.info.streams]).toEqual(['unknown', 'yes']);
  expect(after!.info.generation).toBe(before!.info.generation);
  expect(after!.info.incarnation).toBeGreaterThan(before!.info.incarnation);
});

test('a node ignores push-pull requests before it has joined', () => {
  const world = newcomer();
  world.receive('s1', { type: 'sync', checksum: 77 });
  expect(world.updatesSent('self')).toEqual([]);
});

test('before the join, a node replies to pings, and stream pings do not announce it', () => {
  const world = newcomer();
  world.receive('s1', { type: 'ping', seq: 4, updates: [] });
  world.receive('s1', { type: 'probe', seq: 5, updates: [] });
  expect(world.sentOf('ack').map(({ message }) => message)).toEqual([
    { type: 'ack', seq: 4, updates: [] },
    { type: 'ack', seq: 5, updates: [] },
  ]);
  expect([...world.node.members()]).toEqual([]);
});

test('other members are asked only when the request to a seed that answers has failed', () => {
  const world = newcomer({ seeds: SEEDS.slice(0, 1) });
  world.run(1300);
  const [ping] = world.sentOf('ping');
  world.receive('s1', { type: 'ack', seq: ping!.message.seq, updates: [world.update('b')] });
  world.run(2600);
  const asked = () => world.sentOf('join').map(({ to }) => world.book.addressOf(to));
  expect(asked()).not.toContain(world.address('b'));
  const { to, token } = world.sentOf('join').at(-1)!;
  world.command((node, env) => node.unreachable(env, to, token, 'lost'));
  world.run(5100);
  expect(asked()).toContain(world.address('b'));
});

// Commands.

test('join() adds seeds, and a joining node contacts them at once', () => {
  const world = newcomer();
  world.clearEffects();
  world.command((node, env) => node.join(env, ['10.0.1.3:7946', '10.0.0.1:7946']));
  const asked = world.sentOf('join').map(({ to }) => world.book.addressOf(to));
  expect(asked).toEqual([...SEEDS, '10.0.1.3:7946']);
  world.clearEffects();
  world.run(1250 + 2500 + 5000);
  expect(timersSet(world, 'JoinRetry').length).toBeLessThanOrEqual(4); // One series.
});

test('join() makes a member send push-pull requests to the new seeds', () => {
  const world = new IsolatedNode().startAmong('b');
  const seed: Peer = world.anyoneAt('z');
  world.command((node, env) => node.join(env, [world.address('z'), '10.0.0.1:7946']));
  expect(world.sentOf('sync').map(({ to }) => to)).toEqual([seed]);
});

test('a node that leaves before it has joined stops at once', () => {
  const world = newcomer();
  world.command((node, env) => node.leave(env));
  expect(world.events).toEqual([{ type: 'departed' }]);
  expect(world.stopped).toBe('left');
  expect(silent(world)).toBe(true);
});

test('a tag set before the join is part of the announcement', () => {
  const world = newcomer();
  world.command((node, env) => node.setTags(env, { a: 'b' }));
  expect(silent(world)).toBe(true);
  admit(world);
  lastPage(world);
  expect(world.updatesSent('self')[0]?.info.tags).toEqual({ a: 'b' });
});

test('a time near the end of 48 bits is not taken over', () => {
  const world = new IsolatedNode({ seeds: ['10.0.1.1:7946'] });
  world.route('b');
  world.start();
  const wallMs = 2 ** 48 - 1;
  const streams = 'yes';
  world.receive('b', { type: 'admit', outcome: 'welcome', generation: 0, streams, wallMs });
  const updates = [world.update('b')];
  world.receive('b', { type: 'page', updates, last: true, wantsReply: false });
  expect(world.node.live).toBe(2);
  world.run(10);
  const generation = Math.floor(world.env.wallMs);
  world.receive('c', { type: 'join', info: world.info('c', { generation }) });
  world.run(2000);
  const [reply] = world.sentOf('admit', 'c');
  expect(reply?.message.wallMs).toBeCloseTo(world.env.wallMs, -4);
});

test('a seed that has answered any ping gets another round before other members are asked', () => {
  const world = newcomer();
  const asked = () => new Set(world.sentOf('join').map(({ to }) => to));
  world.receive('s1', { type: 'ack', seq: 999, updates: [world.update('b', 'alive')] });
  world.run(2000);
  expect(asked()).toEqual(new Set([world.anyoneAt('s1'), world.anyoneAt('s2')]));
  world.run(2000);
  expect(asked()).toContain(world.anyoneAt('b'));
});

import { expect, test } from 'vitest';
import { GENERATION_MAX, type MemberInfo } from '../members/member-info.ts';
import type { Peer, Status } from '../../core/index.ts';
import { IsolatedNode, SYNCING } from '../../../test/support/isolated-node.ts';

const CALM = {
  probeIntervalMs: 100_000,
  exchangeIntervalMs: 86_400_000,
  reconnectIntervalMs: 86_400_000,
} as const;

/** A seed that knows b and c, and gets a join request from `new`. */
function seed(): IsolatedNode {
  return new IsolatedNode(CALM).startAmong('b', 'c');
}

/** An earlier instance of the joining node's name, at another address or at the same. */
function earlier(world: IsolatedNode, where: 'elsewhere' | 'same'): Partial<MemberInfo> {
  const address = where === 'same' ? world.address('new') : '10.0.7.7:7946';
  return { peer: world.book.peer(address, '00000000000000ee'), generation: 1_650_000_000_000 };
}

/** A seed that knows an earlier instance, and the route of that instance. */
function seedThatKnows(
  status: Status,
  where: 'elsewhere' | 'same' = 'elsewhere',
): { readonly world: IsolatedNode; readonly rival: Peer } {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  const change = earlier(world, where);
  world.gossip('b', world.update('new', status, change));
  world.clearEffects();
  return { world, rival: change.peer! };
}

function ask(world: IsolatedNode, name = 'new'): number {
  world.receive(name, { type: 'join', info: world.info(name) });
  return world.sentOf('probe', name).at(-1)!.message.seq;
}

/** Sends the ack of the joining node. */
function answer(world: IsolatedNode, seq: number, name = 'new'): void {
  world.receive(name, { type: 'ack', seq, updates: [] });
}

function verdicts(world: IsolatedNode): unknown[] {
  return world.sentOf('admit', 'new').map(({ message: { outcome, generation, streams } }) => ({
    verdict: outcome,
    start: generation,
    streams,
  }));
}

test('a seed opens a connection to the joining node before it accepts it', () => {
  const world = seed();
  const seq = ask(world);
  expect(world.sent).toHaveLength(1);
  answer(world, seq);
  expect(verdicts(world)).toEqual([{ verdict: 'welcome', start: 0, streams: 'yes' }]);
});

test('the seed sends its whole member list with itself, and requests no reply', () => {
  const world = seed();
  world.gossip('b', world.update('d', 'dead'), world.suspicion('c', ['b', 'd']));
  answer(world, ask(world));
  const [page] = world.sentOf('page', 'new');
  expect(page?.message).toMatchObject({ last: true, wantsReply: false });
  const told = page!.message.updates.map((one) => [one.info.name, one.status, one.accusers.length]);
  expect(told.map(String).toSorted()).toEqual([
    'b,alive,0',
    'c,suspect,2',
    'd,dead,0',
    'self,alive,0',
  ]);
  expect(world.status('new')).toBe(undefined); // It announces itself.
});

test.each([
  ['refused', 'no'],
  ['lost', 'unknown'],
  ['gone', 'unknown'],
  ['local', 'unknown'],
] as const)('dialling back is %s: streams are %s', (why, streams) => {
  const world = seed();
  const seq = ask(world);
  world.failSend(world.route('new'), seq, why);
  expect(verdicts(world)).toEqual([{ verdict: 'welcome', start: 0, streams }]);
});

test('if the joining node does not answer within a probe timeout, its TCP port is unknown', () => {
  const world = seed();
  const seq = ask(world);
  world.run(499);
  expect(verdicts(world)).toEqual([]);
  world.run(2);
  expect(verdicts(world)).toEqual([{ verdict: 'welcome', start: 0, streams: 'unknown' }]);
  answer(world, seq);
  world.failSend(world.route('new'), seq, 'refused');
  expect(verdicts(world)).toHaveLength(1);
});

test('a repeated join request gets one reply, and the route is released afterwards', () => {
  const world = seed();
  const before = world.keeps(world.route('new'));
  const seq = ask(world);
  ask(world);
  expect(world.sentOf('probe', 'new')).toHaveLength(1);
  expect(world.keeps(world.route('new'))).toBe(before + 1);
  answer(world, seq);
  world.run(10);
  expect(world.keeps(world.route('new'))).toBe(before);
  answer(world, ask(world)); // The next request gets its own reply.
  expect(verdicts(world)).toHaveLength(2);
});

test('several joining nodes get one reply each', () => {
  const world = seed();
  const names = Array.from({ length: 20 }, (_, i) => `n${i}`);
  const seqs = names.map((name) => ask(world, name));
  names.forEach((name, i) => {
    if (i % 2 === 0) answer(world, seqs[i]!, name);
    else world.failSend(world.route(name), seqs[i]!, 'refused');
  });
  names.forEach((name, i) => {
    const streams = i % 2 === 0 ? 'yes' : 'no';
    expect(world.sentOf('admit', name)).toMatchObject([{ message: { streams } }]);
  });
});

// Name conflict or restart.

test.each(['alive', 'suspect', 'dead'] as const)(
  'if a %s member elsewhere has the name, it gets a ping by packet and by stream',
  (status) => {
    const { world, rival } = seedThatKnows(status);
    answer(world, ask(world));
    const asked = world.sent.filter(({ to }) => to === rival);
    expect(asked.map(({ message }) => message.type)).toEqual(['ping', 'probe']);
    expect(verdicts(world)).toEqual([]);
  },
);

test.each(['ping', 'probe'] as const)('if the member answers the %s, the name is taken', (type) => {
  const { world, rival } = seedThatKnows('alive');
  const seq = ask(world);
  const question = world.sentOf(type).find(({ to }) => to === rival)!.message.seq;
  world.command((node, env) =>
    node.receive(env, rival, { type: 'ack', seq: question, updates: [] }),
  );
  answer(world, seq);
  expect(verdicts(world)).toMatchObject([{ verdict: 'name-taken' }]);
  expect(world.sentOf('page')).toEqual([]);
  expect(world.eventsOf('name-conflict')).toEqual([
    { type: 'name-conflict', name: 'new', yields: false },
  ]);
});

test('if the member is silent, the join is a restart, and the reply has its generation', () => {
  const { world } = seedThatKnows('alive');
  answer(world, ask(world));
  world.run(499);
  expect(verdicts(world)).toEqual([]);
  world.run(2);
  expect(verdicts(world)).toEqual([
    { verdict: 'welcome', start: 1_650_000_000_000, streams: 'yes' },
  ]);
  expect(world.eventsOf('name-conflict')).toEqual([]);
});

test.each(['packet', 'stream'] as const)(
  'if another instance answers there (%s), the join is a restart',
  (by) => {
    const { world, rival } = seedThatKnows('alive');
    answer(world, ask(world));
    const token = world.sentOf('probe').find(({ to }) => to === rival)!.token;
    world.failSend(rival, by === 'stream' ? token : 0, 'gone');
    expect(verdicts(world)).toMatchObject([{ verdict: 'welcome', start: 1_650_000_000_000 }]);
  },
);

test('if the port of the member refuses, the seed still waits for its ack', () => {
  const { world, rival } = seedThatKnows('alive');
  answer(world, ask(world));
  const { token } = world.sentOf('probe').find(({ to }) => to === rival)!;
  world.failSend(rival, token, 'refused');
  expect(verdicts(world)).toEqual([]);
  const { seq } = world.sentOf('ping').find(({ to }) => to === rival)!.message;
  world.command((node, env) => node.receive(env, rival, { type: 'ack', seq, updates: [] }));
  expect(verdicts(world)).toMatchObject([{ verdict: 'name-taken' }]);
});

test('if the port of the member refuses and it is silent, the join is a restart', () => {
  const { world, rival } = seedThatKnows('alive');
  answer(world, ask(world));
  world.failSend(rival, world.sentOf('probe').find(({ to }) => to === rival)!.token, 'refused');
  world.run(501);
  expect(verdicts(world)).toMatchObject([{ verdict: 'welcome' }]);
});

test.each(['left', 'evicted'] as const)('a member that has %s gets no ping', (status) => {
  const { world, rival } = seedThatKnows(status);
  answer(world, ask(world));
  expect(world.sent.some(({ to }) => to === rival)).toBe(false);
  expect(verdicts(world)).toEqual([
    { verdict: 'welcome', start: 1_650_000_000_000, streams: 'yes' },
  ]);
});

test('a new instance at the same address is a restart', () => {
  const { world, rival } = seedThatKnows('alive', 'same');
  answer(world, ask(world));
  expect(world.sent.some(({ to }) => to === rival)).toBe(false);
  expect(verdicts(world)).toMatchObject([{ verdict: 'welcome', start: 1_650_000_000_000 }]);
});

test('the same instance is accepted again if its reply was lost', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'new');
  world.responsive.clear();
  answer(world, ask(world));
  expect(verdicts(world)).toEqual([{ verdict: 'welcome', start: 0, streams: 'yes' }]);
});

test('the name of the seed itself is taken', () => {
  const world = seed();
  world.receive('new', { type: 'join', info: world.info('self', { peer: world.route('new') }) });
  answer(world, world.sentOf('probe', 'new')[0]!.message.seq);
  expect(verdicts(world)).toMatchObject([{ verdict: 'name-taken' }]);
  expect(world.eventsOf('name-conflict')).toEqual([
    { type: 'name-conflict', name: 'self', yields: false },
  ]);
});

test('with a full address book, nobody is accepted', () => {
  const world = seed();
  world.env.keeps = false;
  world.receive('new', { type: 'join', info: world.info('new') });
  expect(world.sent).toEqual([]);
});

test('an ack without a request does not mark a name as taken', () => {
  const world = seed();
  const seq = ask(world);
  world.receive('b', { type: 'ack', seq: 0, updates: [] });
  world.receive('new', { type: 'ack', seq, updates: [] });
  expect(world.sentOf('admit', 'new')).toMatchObject([{ message: { outcome: 'welcome' } }]);
});

test('the seed sends the cluster time and ignores the clock of the joining node', () => {
  const world = seed();
  world.receive('new', { type: 'join', info: world.info('new', { generation: GENERATION_MAX }) });
  world.run(5000);
  expect(world.sentOf('admit', 'new')).toMatchObject([
    { message: { outcome: 'welcome', wallMs: expect.closeTo(1_700_000_000_500, -4) } },
  ]);
  expect(world.status('new')).toBe(undefined);
});

test('a request of a node that advertises the address of the seed is reported and ignored', () => {
  const world = seed();
  const peer = world.book.peer('10.0.0.1:7946', '00000000000000bb');
  const info = world.info('new', { peer });
  world.command((node, env) =>
    node.receive(env, peer, { type: 'join', info, announcement: SYNCING }),
  );
  expect(world.events).toEqual([{ type: 'own-address-claimed', name: 'new' }]);
  expect(world.sent).toEqual([]);
});

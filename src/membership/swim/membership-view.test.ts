import { expect, test } from 'vitest';
import { AGE_MS_MAX } from '../members/member-info.ts';
import type { Status } from '../../core/index.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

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

function types(world: IsolatedNode): string[] {
  return world.events.map(({ type }) => type);
}

// Events for the application.

test('a live member with a new name has joined', () => {
  const world = calm('b');
  world.gossip('b', world.update('z', 'alive', { tags: { role: 'cache' } }));
  expect(world.events).toEqual([
    {
      type: 'member-joined',
      member: {
        name: 'z',
        address: world.address('z'),
        nodeId: world.info('z').nodeId,
        peer: world.route('z'),
        status: 'alive',
        quality: 'sound',
        tags: { role: 'cache' },
        streams: 'yes',
        start: world.info('z').generation,
        counter: 0,
      },
    },
  ]);
  world.gossip('b', world.update('z', 'alive', { tags: { role: 'cache' } }));
  expect(world.events).toHaveLength(1);
});

test('a suspected member with a new name has joined, and is suspected', () => {
  const world = calm('b');
  world.gossip('b', world.suspicion('z', ['b']));
  expect(types(world)).toEqual(['member-joined', 'member-suspected']);
});

test.each(['dead', 'left', 'evicted'] as const)(
  'a %s member with a new name causes no event, but is remembered',
  (status) => {
    const world = calm('b');
    world.gossip('b', world.update('z', status));
    expect(world.status('z')).toBe(status);
    world.gossip('b', world.update('z', 'alive'));
    expect(world.status('z')).toBe(status);
    expect(world.events).toEqual([]);
  },
);

test.each<[Status, string[]]>([
  ['alive', []],
  ['suspect', ['member-suspected']],
  ['dead', ['member-failed']],
  ['left', ['member-left']],
  ['evicted', ['member-evicted']],
])('a live member becomes %s', (status, expected) => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', status));
  expect(types(world)).toEqual(expected);
  expect(world.status('c')).toBe(status);
});

test.each(['dead', 'left', 'evicted'] as const)(
  'a new instance of a %s member has rejoined',
  (status) => {
    const world = calm('b', 'c');
    world.gossip('b', world.update('c', status));
    world.clearEffects();
    const peer = world.book.peer(world.address('c'), '00000000000000cc');
    const start = world.info('c').generation + 1;
    world.gossip('b', world.update('c', 'alive', { peer, generation: start }));
    expect(world.events).toMatchObject([
      { type: 'member-rejoined', member: { start, peer }, before: { status } },
    ]);
  },
);

test('a new instance of a live member has rejoined', () => {
  const world = calm('b', 'c');
  const peer = world.book.peer('10.0.7.7:7946', '00000000000000cc');
  world.gossip(
    'b',
    world.update('c', 'alive', { peer, generation: world.info('c').generation + 1 }),
  );
  expect(types(world)).toEqual(['member-rejoined']);
  world.run(0);
  expect([world.keeps(world.route('c')), world.keeps(peer)]).toEqual([0, 1]);
});

test('a dead member that refutes has rejoined as the same instance', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', 'dead'));
  world.gossip('b', world.update('c', 'alive', { incarnation: 1 }));
  expect(world.events.at(-1)).toMatchObject({
    type: 'member-rejoined',
    before: { status: 'dead' },
    member: { status: 'alive', counter: 1 },
  });
});

test('new tags, another address or other streams are an update', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', 'alive', { incarnation: 1, tags: { a: 'b' } }));
  world.gossip(
    'b',
    world.update('c', 'alive', { incarnation: 2, tags: { a: 'b' }, streams: 'no' }),
  );
  const { nodeId } = world.info('c');
  const peer = world.book.peer('10.0.7.7:7946', nodeId);
  world.gossip(
    'b',
    world.update('c', 'alive', { incarnation: 3, tags: { a: 'b' }, streams: 'no', peer }),
  );
  world.gossip(
    'b',
    world.update('c', 'alive', { incarnation: 4, tags: { a: 'b' }, streams: 'no', peer }),
  );
  expect(types(world)).toEqual(['member-updated', 'member-updated', 'member-updated']);
  expect(world.events[2]).toMatchObject({ before: { address: world.address('c') } });
  expect([world.keeps(world.route('c')), world.keeps(peer)]).toEqual([0, 1]);
});

test('a dead member that then leaves or is evicted causes an event', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', 'dead'));
  world.gossip('b', world.update('c', 'left'));
  world.gossip('b', world.update('c', 'evicted'));
  world.gossip('b', world.update('c', 'evicted', { incarnation: 9 }));
  expect(types(world)).toEqual(['member-failed', 'member-left', 'member-evicted']);
});

test('after the last other member is gone, this node is isolated', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', 'left'));
  expect(types(world)).toEqual(['member-left']);
  world.gossip('b', world.update('b', 'dead'));
  expect(types(world)).toEqual(['member-left', 'member-failed', 'isolated']);
});

// Tombstones.

test.each(['dead', 'left', 'evicted'] as const)(
  'a tombstone of a %s member expires after a day and releases its route',
  (status) => {
    const world = calm('b', 'c');
    world.gossip('b', world.update('c', status));
    world.run(86_400_000 - 1000);
    expect(world.status('c')).toBe(status);
    world.run(61_000 + 1000); // Tombstones are checked once a minute.
    expect(world.status('c')).toBe(undefined);
    expect(world.keeps(world.route('c'))).toBe(0);
  },
);

test('after the tombstone expired, an old update adds the member again', () => {
  const world = calm('b');
  const news = world.update('c');
  world.gossip('b', news);
  world.gossip('b', world.update('c', 'dead'));
  world.gossip('b', news);
  expect(world.status('c')).toBe('dead');
  world.run(86_400_000 + 61_000);
  world.gossip('b', news);
  expect(world.status('c')).toBe('alive');
});

test('a member rejected by a full address book is added when there is room', () => {
  const world = calm('b');
  world.env.keeps = false;
  const news = world.update('c');
  world.gossip('b', news);
  expect(world.status('c')).toBe(undefined);
  world.env.keeps = true;
  world.gossip('b', news);
  expect(world.status('c')).toBe('alive');
});

test('in a full address book, a live member replaces the oldest tombstone', () => {
  const world = calm('b');
  world.gossip('b', world.update('x', 'left'), world.update('y', 'left'));
  const keep = world.env.keep.bind(world.env);
  world.env.keep = (peer) => world.status('x') === undefined && keep(peer);
  world.gossip('b', world.update('z', 'left'), world.update('c'));
  const statuses = ['x', 'y', 'z', 'c'].map((name) => world.status(name));
  expect(statuses).toEqual([undefined, 'left', undefined, 'alive']);
});

test.each(['left', 'dead'] as const)('old gossip does not undo a displaced `%s`', (status) => {
  const world = calm('b');
  world.gossip('b', world.update('x', status));
  const keep = world.env.keep.bind(world.env);
  world.env.keep = (peer) => world.status('x') === undefined && keep(peer);
  world.gossip('b', world.update('c'));
  world.gossip('b', world.update('x'));
  expect(world.status('x')).toBe(undefined);
  world.gossip('x', world.update('x'));
  expect(world.status('x')).toBe('alive');
});

test('the day counts from the death, not from the arrival of the update', () => {
  const world = calm('b');
  world.gossip('b', { ...world.update('y', 'dead'), ageMs: 86_400_000 - 3_600_000 });
  world.gossip('b', { ...world.update('z', 'dead'), ageMs: 86_400_001 });
  expect([world.status('y'), world.status('z')]).toEqual(['dead', undefined]);
  world.run(3_600_000 + 61_000);
  expect(world.status('y')).toBe(undefined);
});

test('a tombstone with an earlier end expires first, also if it arrived later', () => {
  const world = calm('b');
  world.gossip('b', world.update('y', 'dead'));
  world.gossip('b', { ...world.update('z', 'dead'), ageMs: 80_000_000 });
  world.run(6_400_000 + 61_000);
  expect([world.status('y'), world.status('z')]).toEqual(['dead', undefined]);
});

test('above the limit, the tombstones that arrived first are removed', () => {
  const world = new IsolatedNode({ ...CALM, tombstonesMax: 10 }).startAmong('b');
  for (let i = 0; i < 30; i++) world.gossip('b', world.update(`z${i}`, 'left'));
  world.run(61_000);
  const left = [...world.node.members()].filter(({ status }) => status === 'left');
  expect(left.map(({ name }) => name)).toEqual(Array.from({ length: 10 }, (_, i) => `z${20 + i}`));
});

test('a member that is alive again has no tombstone', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', 'dead'));
  world.gossip('b', world.update('c', 'alive', { incarnation: 1 }));
  world.run(2 * 86_400_000);
  expect(world.status('c')).not.toBe(undefined);
});

// Routes.

test('each member holds one route, whatever its status', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.suspicion('c', ['b']));
  world.gossip('b', world.update('c', 'alive', { incarnation: 1 }));
  world.gossip('b', world.update('c', 'dead', { incarnation: 1 }));
  expect(world.keeps(world.route('c'))).toBe(1);
});

test('an update that the address book has no room for is ignored', () => {
  const world = calm('b', 'c');
  world.env.keeps = false;
  const peer = world.book.peer('10.0.7.7:7946', world.info('c').nodeId);
  world.gossip('b', world.update('z'), world.update('c', 'alive', { incarnation: 1, peer }));
  expect(world.status('z')).toBe(undefined);
  expect(world.node.member('c')).toMatchObject({ counter: 0, peer: world.route('c') });
  world.gossip('b', world.update('c', 'alive', { incarnation: 1, tags: { a: 'b' } }));
  expect(world.node.member('c')).toMatchObject({ counter: 1 }); // The route is already held.
  expect(types(world)).toEqual(['member-updated']);
});

// Eviction.

test('an eviction is broadcast, and sent to the evicted member at once', () => {
  const world = calm('b', 'c');
  expect(world.command((node, env) => node.evict(env, 'c'))).toBe(true);
  expect(types(world)).toEqual(['member-evicted']);
  expect(world.sentOf('gossip', 'c')[0]?.message.updates).toMatchObject([{ status: 'evicted' }]);
  world.run(300);
  expect(world.sentOf('gossip', 'b')[0]?.message.updates).toMatchObject([{ status: 'evicted' }]);
});

test('an unknown name and this node itself cannot be evicted', () => {
  const world = calm('b');
  expect(world.command((node, env) => node.evict(env, 'nobody'))).toBe(false);
  expect(world.command((node, env) => node.evict(env, 'self'))).toBe(false);
  expect(world.events).toEqual([]);
});

test('an evicted instance stays evicted, and a new instance may return', () => {
  const world = calm('b', 'c');
  world.command((node, env) => node.evict(env, 'c'));
  world.run(5000);
  world.clearEffects();
  const start = world.info('c').generation + 5;
  world.gossip(
    'b',
    world.update('c', 'alive', {
      generation: start,
      firstGeneration: world.info('c').firstGeneration,
    }),
  );
  expect(world.node.member('c')).toMatchObject({ status: 'evicted', start });
  expect(world.events).toEqual([]);
  world.run(1000);
  expect(world.updatesSent('c')[0]).toMatchObject({
    status: 'evicted',
    info: { generation: start },
  });
  const peer = world.book.peer(world.address('c'), '00000000000000cc');
  world.gossip('b', world.update('c', 'alive', { generation: start + 1, peer }));
  expect(world.status('c')).toBe('alive');
  expect(types(world)).toEqual(['member-rejoined']);
});

// Checksum.

test('checksums are equal if the live members are, whatever else differs', () => {
  const [one, two] = [calm('b', 'c'), calm('b', 'c')];
  expect(one.node.checksum()).toBe(two.node.checksum());
  one.gossip('b', one.suspicion('c', ['b']), one.update('z', 'dead'));
  expect(one.node.checksum()).toBe(two.node.checksum());
  one.gossip('b', one.update('c', 'dead'));
  expect(one.node.checksum()).not.toBe(two.node.checksum());
});

test('the member list includes this node', () => {
  const world = calm('b', 'c');
  world.gossip('b', world.update('c', 'left'));
  const members = [...world.node.members()].map(({ name, status }) => `${name} ${status}`);
  expect(members.toSorted()).toEqual(['b alive', 'c left', 'self alive']);
  expect([...world.node.allMembers()].map(({ name }) => name).toSorted()).toEqual([
    'b',
    'c',
    'self',
  ]);
  expect(world.node.live).toBe(2);
  expect(world.node.self).toMatchObject({ name: 'self', status: 'alive' });
  expect(world.node.member('nobody')).toBe(undefined);
});

// Wrong member infos in reports.

test.each<Status>(['suspect', 'dead', 'evicted'])(
  'a report that a member is %s cannot change its address',
  (status) => {
    const world = calm('b', 'c');
    const elsewhere = world.book.peer('10.9.9.9:1', world.info('c').nodeId);
    world.gossip('b', world.update('c', status, { peer: elsewhere, tags: { role: 'king' } }));
    const { address, tags } = world.node.member('c')!;
    expect([world.status('c'), address, tags]).toEqual([status, world.address('c'), {}]);
  },
);

test('a death of another instance in a push-pull causes no name conflict', () => {
  const world = calm('b', 'c');
  const { generation } = world.info('c');
  const other = { peer: world.book.peer('10.9.9.9:1', 'ffffffffffffffff'), start: generation + 1 };
  const news = [world.update('c', 'dead', other)];
  world.receive('b', { type: 'page', updates: news, last: true, wantsReply: false });
  expect(world.status('c')).toBe('dead');
});

test('the age of a tombstone stays within its limit', () => {
  const world = calm('b');
  world.gossip('b', world.update('c', 'alive', { incarnation: 1 }));
  world.gossip('b', { ...world.update('c', 'dead', { incarnation: 1 }), ageMs: AGE_MS_MAX });
  world.run(5000);
  world.clearEffects();
  world.receive('b', { type: 'sync', checksum: 0 });
  expect(world.updatesSent('c')).toMatchObject([{ status: 'dead', ageMs: AGE_MS_MAX }]);
});

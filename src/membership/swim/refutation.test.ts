import { expect, test } from 'vitest';
import { compareUpdates } from '../members/merge-order.ts';
import { INCARNATION_MAX, GENERATION_MAX, type MemberInfo } from '../members/member-info.ts';
import type { Status } from '../../core/index.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { AHEAD_MS_MAX as DAY_MS } from '../list/cluster-clock.ts';
import { loadSaved } from '../contract/saved-records.ts';

const OTHERS = ['b', 'c', 'd', 'e', 'f'];
/** A nodeId below and one above that of the node. */
const [SMALL, GREAT] = ['0000000000000011', 'ff00000000000000'] as const;

function among(...names: string[]): IsolatedNode {
  const world = new IsolatedNode({ probeIntervalMs: 100_000 }).startAmong(...names);
  world.run(1000);
  world.clearEffects();
  return world;
}

/** Another instance of this node's name, at its own address. */
function rival(
  world: IsolatedNode,
  nodeId: string,
  change: Partial<MemberInfo> = {},
): Partial<MemberInfo> {
  return { peer: world.book.peer('10.0.9.9:7946', nodeId), ...change };
}

// Suspicions of this node.

test('a suspicion in a ping is refuted in the ack', () => {
  const world = among(...OTHERS);
  const news = [world.updateAboutSelf('suspect', {}, ['c'])];
  world.receive('b', { type: 'ping', seq: 5, updates: news });
  const [ack] = world.sentOf('ack', 'b');
  expect(ack?.message.seq).toBe(5);
  expect(ack?.message.updates[0]).toMatchObject({
    info: { name: 'self', incarnation: 1 },
    status: 'alive',
  });
  world.run(300);
  expect(
    world.sentOf('gossip').some(({ message }) => message.updates[0]?.info.incarnation === 1),
  ).toBe(true);
});

test('a suspicion in a stream ping is refuted over that stream', () => {
  const world = among(...OTHERS);
  world.receive('b', { type: 'probe', seq: 5, updates: [world.updateAboutSelf('dead')] });
  const [ack] = world.sentOf('ack', 'b');
  expect(ack?.token).toBeGreaterThan(0);
  // Two changes, because the stream ping also proves that streams reach the node.
  expect(ack?.message.updates[0]).toMatchObject({ info: { incarnation: 2 }, status: 'alive' });
});

test('an old suspicion is answered with the present entry', () => {
  const world = among(...OTHERS);
  const old = world.updateAboutSelf('suspect', {}, ['c']);
  world.gossip('b', old);
  world.receive('c', { type: 'ping', seq: 6, updates: [old] });
  expect(world.node.info.incarnation).toBe(1);
  expect(world.sentOf('ack', 'c')[0]?.message.updates).toMatchObject([
    { info: { name: 'self', incarnation: 1 }, status: 'alive' },
  ]);
});

test('a suspicion with a higher incarnation is refuted above it', () => {
  const world = among(...OTHERS);
  world.gossip('b', world.updateAboutSelf('dead', { incarnation: 41 }));
  expect(world.node.info.incarnation).toBe(42);
});

test.each(['gossip', 'ack', 'nack', 'ping-request', 'page'] as const)(
  'a suspicion in a %s is refuted by gossip to its sender',
  (type) => {
    const world = among(...OTHERS);
    const news = [world.updateAboutSelf('suspect', {}, ['c'])];
    const rest = { seq: 1, met: 'silence', target: world.route('d'), last: true, want: false };
    world.receive('b', { type, updates: news, ...rest } as Parameters<IsolatedNode['receive']>[1]);
    const [answer] = world.sentOf('gossip', 'b');
    expect(answer?.message.updates).toMatchObject([{ info: { name: 'self', incarnation: 1 } }]);
  },
);

test('a suspicion of this node raises its health score', () => {
  const world = among(...OTHERS);
  world.gossip('b', world.updateAboutSelf('suspect', {}, ['c']));
  expect(world.node.health).toBe(1);
  world.gossip('c', world.updateAboutSelf('suspect', { incarnation: 0 }, ['c'])); // Is old.
  expect(world.node.health).toBe(1);
});

test('a correct update about this node changes nothing', () => {
  const world = among(...OTHERS);
  world.gossip('b', world.updateAboutSelf('alive'));
  expect(world.sent).toEqual([]);
  expect(world.node.info.incarnation).toBe(0);
});

test('after the highest incarnation, a refutation raises the generation', () => {
  const world = among(...OTHERS);
  const { generation, firstGeneration } = world.node.info;
  world.gossip('b', world.updateAboutSelf('suspect', { incarnation: INCARNATION_MAX }));
  expect(world.node.info).toMatchObject({
    generation: generation + 1,
    incarnation: 0,
    firstGeneration: firstGeneration,
  });
  world.run(1000);
  world.gossip('b', world.updateAboutSelf('dead', { incarnation: INCARNATION_MAX - 1 }));
  world.command((node, env) => node.setTags(env, { a: 'b' }));
  expect(world.node.info).toMatchObject({
    generation: generation + 2,
    incarnation: 0,
    firstGeneration: firstGeneration,
  });
});

// Refused connections.

test('after a refused connection, a node refutes with streams no, until a stream arrives', () => {
  const world = among(...OTHERS);
  world.receive('c', { type: 'probe', seq: 1, updates: [] });
  expect(world.node.info).toMatchObject({ streams: 'yes', incarnation: 1 });
  world.gossip('b', world.updateAboutSelf('suspect', {}, ['c:silence', 'd:refused']));
  expect(world.node.info).toMatchObject({ streams: 'no', incarnation: 2 });
  world.receive('d', { type: 'probe', seq: 1, updates: [] });
  expect(world.node.info).toMatchObject({ streams: 'yes', incarnation: 3 });
  world.receive('d', { type: 'probe', seq: 2, updates: [] });
  expect(world.node.info.incarnation).toBe(3);
});

test.each(['c:silence', 'c:gone'])('a suspicion by %s leaves streams unchanged', (accuser) => {
  const world = among(...OTHERS);
  world.receive('c', { type: 'probe', seq: 1, updates: [] });
  world.gossip('b', world.updateAboutSelf('suspect', {}, [accuser]));
  expect(world.node.info).toMatchObject({ streams: 'yes', incarnation: 2 });
});

test('a stream ping on a connection opened by this node proves nothing about its port', () => {
  const world = new IsolatedNode().startAmong('x', ...OTHERS);
  world.responsive.delete('x');
  world.untilPinged('x');
  world.run(601);
  expect(world.sentOf('probe', 'x')).toHaveLength(1);
  world.receive('x', { type: 'probe', seq: 1, updates: [] });
  expect(world.node.info.streams).toBe('unknown');
  world.receive('b', { type: 'probe', seq: 1, updates: [] });
  expect(world.node.info.streams).toBe('yes');
});

test('such a connection counts for one idle minute', () => {
  const world = among('x', ...OTHERS);
  world.receive('x', { type: 'ping-request', seq: 1, target: world.route('b'), updates: [] });
  world.responsive.delete('b');
  world.run(60_500); // The helper opened its stream after 100 ms.
  world.receive('b', { type: 'probe', seq: 1, updates: [] });
  expect(world.node.info.streams).toBe('yes');
});

// The suspected member is informed first.

test('pings and acks inform a suspected member, with all accusers', () => {
  const world = among('x', ...OTHERS);
  world.gossip('b', world.suspicion('x', ['b', 'c']));
  world.receive('x', { type: 'ping', seq: 3, updates: [] });
  world.receive('x', { type: 'probe', seq: 4, updates: [] });
  const told = world.sentOf('ack', 'x').map(({ message }) => message.updates[0]);
  for (const news of told) {
    expect(news).toMatchObject({ info: { name: 'x' }, status: 'suspect', accusers: [{}, {}] });
  }
  expect(told).toHaveLength(2);
});

test('an ack informs a dead member', () => {
  const world = among('x', ...OTHERS);
  world.gossip('b', world.update('x', 'dead'));
  world.run(10_000); // The update is no longer queued.
  world.receive('x', { type: 'ping', seq: 3, updates: [] });
  expect(world.sentOf('ack', 'x')[0]?.message.updates).toMatchObject([
    { info: { name: 'x' }, status: 'dead' },
  ]);
});

test('an ack informs a replaced instance that still runs', () => {
  const world = among('x', ...OTHERS);
  const former = world.route('x');
  const { generation } = world.update('x').info;
  const heir = { ...rival(world, GREAT, { generation: generation + 5 }), nodeId: GREAT };
  world.gossip('b', world.update('x', 'alive', heir));
  world.run(10_000); // The update is no longer queued.
  world.receive('x', { type: 'ping', seq: 3, updates: [] });
  const told = [
    { info: { name: 'x', nodeId: GREAT, generation: generation + 5 }, status: 'alive' },
  ];
  expect(world.sentOf('ack').at(-1)).toMatchObject({ to: former, message: { updates: told } });
  world.command((node, env) =>
    node.receive(env, heir.peer!, { type: 'ping', seq: 4, updates: [] }),
  );
  expect(world.sentOf('ack').at(-1)?.message.updates).toEqual([]);
});

test('an ack informs an evicted member', () => {
  const world = among('x', ...OTHERS);
  world.command((node, env) => node.evict(env, 'x'));
  world.run(10_000);
  world.receive('x', { type: 'ping', seq: 3, updates: [] });
  expect(world.sentOf('ack', 'x')[0]?.message.updates).toMatchObject([{ status: 'evicted' }]);
});

test('an ack contains both the refutation and the suspicion of the receiver', () => {
  const world = among('x', ...OTHERS);
  world.gossip('b', world.suspicion('x', ['b']));
  world.receive('x', {
    type: 'ping',
    seq: 3,
    updates: [world.updateAboutSelf('suspect', {}, ['x'])],
  });
  expect(world.sentOf('ack', 'x')[0]?.message.updates.slice(0, 2)).toMatchObject([
    { info: { name: 'self', incarnation: 1 }, status: 'alive' },
    { info: { name: 'x' }, status: 'suspect' },
  ]);
});

test('if both do not fit one packet, two are sent', () => {
  const tags = { long: 't'.repeat(500) };
  const name = 'x'.repeat(128);
  const world = new IsolatedNode({
    probeIntervalMs: 100_000,
    name: 'n'.repeat(128),
    tags,
    quality: false,
  });
  world.startAmong('b', name);
  const accusers = ['k', 'l', 'm', 'n'].map((one) => one.repeat(128));
  world.gossip('b', world.suspicion(name, accusers, { tags, incarnation: 1 }));
  world.clearEffects();
  world.receive(name, {
    type: 'ping',
    seq: 3,
    updates: [world.updateAboutSelf('suspect', {}, ['b'])],
  });
  expect(world.sentOf('ack', name)).toHaveLength(1);
  expect(world.updatesSent('n'.repeat(128))[0]).toMatchObject({
    status: 'alive',
    info: { incarnation: 1 },
  });
  expect(world.updatesSent(name)).toMatchObject([{ status: 'suspect' }]);
  expect(world.sent.every(({ to }) => to === world.route(name))).toBe(true);
});

test('accusers with long names are dropped until the packet fits', () => {
  const name = 'x'.repeat(128);
  const world = new IsolatedNode({ probeIntervalMs: 100_000, accusers: 16 }).startAmong('b', name);
  const accusers = Array.from({ length: 16 }, (_, i) => `${i}`.padStart(128, 'k'));
  world.gossip(
    'b',
    world.suspicion(name, accusers, { tags: { t: 't'.repeat(500) }, incarnation: 1 }),
  );
  expect(world.eventsOf('member-suspected')[0]?.accusers).toHaveLength(16);
  world.receive(name, { type: 'ping', seq: 3, updates: [] });
  world.run(1000);
  expect(world.sentOf('ack', name)).toHaveLength(1);
  expect(world.updatesSent(name).length).toBeGreaterThan(3);
  for (const { accusers: told } of world.updatesSent(name)) expect(told).toHaveLength(3);
});

test('with tellSuspect off, suspected and dead members are not informed', () => {
  const world = new IsolatedNode({ probeIntervalMs: 100_000, tellSuspect: false }).startAmong(
    'x',
    'b',
  );
  world.gossip('b', world.suspicion('x', ['b']));
  world.run(10_000);
  world.receive('x', { type: 'ping', seq: 3, updates: [] });
  world.gossip('b', world.update('x', 'dead'));
  world.run(10_000);
  world.receive('x', { type: 'ping', seq: 4, updates: [] });
  expect(world.sentOf('ack', 'x').flatMap(({ message }) => message.updates)).toEqual([]);
});

// Other instances of this node's name.

test('an update about an earlier instance is answered with the present one', () => {
  const world = among(...OTHERS);
  const start = world.node.info.generation - 1000;
  world.receive('b', {
    type: 'ping',
    seq: 8,
    updates: [
      world.updateAboutSelf(
        'alive',
        rival(world, GREAT, { generation: start, firstGeneration: start }),
      ),
    ],
  });
  expect(world.sentOf('ack', 'b')[0]?.message.updates).toMatchObject([
    { info: { name: 'self', generation: start + 1000 }, status: 'alive' },
  ]);
  expect(world.events).toEqual([]);
  expect(world.stopped).toBe(undefined);
});

test('a rival that started later: this node raises its generation, not firstGeneration', () => {
  const world = among(...OTHERS);
  const { generation, firstGeneration } = world.node.info;
  const later = rival(world, SMALL, {
    generation: generation + 500,
    firstGeneration: generation + 500,
  });
  world.gossip('b', world.updateAboutSelf('alive', later));
  expect(world.node.info).toMatchObject({
    generation: generation + 501,
    firstGeneration: firstGeneration,
    nodeId: '00000000000000aa',
  });
  expect(world.events).toEqual([{ type: 'name-conflict', name: 'self', yields: false }]);
  expect(world.effects).toContainEqual(expect.objectContaining({ type: 'save', durable: true }));
  expect(world.sentOf('gossip', 'b')[0]?.message.updates).toMatchObject([
    { info: { generation: generation + 501 } },
  ]);
  expect(world.stopped).toBe(undefined);
});

test('a rival before the join is left to the seed', () => {
  const world = new IsolatedNode({ seeds: ['10.0.1.1:7946'] });
  world.address('seed');
  world.start();
  const { generation } = world.node.info;
  for (const born of [generation - 500, generation + 500]) {
    const { generation: before } = world.node.info;
    world.gossip(
      'b',
      world.updateAboutSelf(
        'alive',
        rival(world, SMALL, { generation: before + 9, firstGeneration: born }),
      ),
    );
    expect(world.node.info.generation).toBe(before + 10);
  }
  expect(world.sentOf('gossip')).toEqual([]);
  expect(world.events).toEqual([]);
  expect(world.stopped).toBe(undefined);
});

test('a rival that started earlier: this node stops', () => {
  const world = among(...OTHERS);
  const { generation } = world.node.info;
  const earlier = rival(world, SMALL, {
    generation: generation + 500,
    firstGeneration: generation - 500,
  });
  world.gossip('b', world.updateAboutSelf('alive', earlier));
  expect(world.events).toEqual([{ type: 'name-conflict', name: 'self', yields: true }]);
  expect(world.stopped).toBe('name-taken');
});

test('an instance at the address of this node is an earlier one, even if reported alive', () => {
  const world = among(...OTHERS);
  const { generation, firstGeneration } = world.node.info;
  const peer = world.book.peer(world.book.addressOf(world.env.self), SMALL);
  world.gossip(
    'b',
    world.updateAboutSelf('suspect', {
      peer,
      nodeId: SMALL,
      generation: generation + 500,
      firstGeneration: 5,
    }),
  );
  expect(world.node.info).toMatchObject({
    generation: generation + 501,
    firstGeneration: firstGeneration,
  });
  expect(world.events).toEqual([]);
  expect(world.stopped).toBe(undefined);
});

test.each([
  ['greater', GREAT, undefined],
  ['smaller', SMALL, 'name-taken'],
])(
  'with equal start times and a %s nodeId of the rival, one node stops',
  (_which, nodeId, stopped) => {
    const world = among(...OTHERS);
    const { generation, firstGeneration } = world.node.info;
    world.gossip(
      'b',
      world.updateAboutSelf(
        'suspect',
        rival(world, nodeId, { generation: generation + 1, firstGeneration }),
      ),
    );
    expect(world.stopped).toBe(stopped);
  },
);

test.each(['dead', 'left', 'evicted'] as const)(
  'a later instance that is %s causes no name conflict, only a higher generation',
  (status) => {
    const world = among(...OTHERS);
    const { generation } = world.node.info;
    const past = rival(world, SMALL, { generation: generation + 500, firstGeneration: 5 });
    world.gossip('b', world.updateAboutSelf(status, past));
    expect(world.node.info).toMatchObject({ generation: generation + 501 });
    expect(world.events).toEqual([]);
    expect(world.stopped).toBe(undefined);
  },
);

test('a generation more than a day ahead is rejected, counted and reported', () => {
  const world = among(...OTHERS);
  const { generation } = world.node.info;
  const far = Math.floor(world.env.wallMs) + DAY_MS + 1;
  for (const later of [far, GENERATION_MAX, GENERATION_MAX]) {
    const fact = rival(world, GREAT, { generation: later, firstGeneration: later });
    world.gossip(
      'b',
      world.updateAboutSelf('alive', fact),
      world.update('c', 'alive', { generation: later }),
    );
  }
  expect(world.node.info.generation).toBe(generation);
  expect(world.node.member('c')?.start).toBeLessThan(generation);
  expect(world.node.load.turnedAway.updatesDatedInTheFuture).toBe(6);
  const told = { type: 'start-refused', name: 'self', start: far, count: 1 };
  expect(world.events).toEqual([{ ...told, from: world.address('b') }]);
  world.run(60_000);
  world.gossip('b', world.update('c', 'alive', { generation: GENERATION_MAX }));
  expect(world.eventsOf('start-refused').at(-1)).toMatchObject({ name: 'c', count: 6 });
  const near = Math.floor(world.env.wallMs) + DAY_MS;
  world.gossip(
    'b',
    world.updateAboutSelf(
      'alive',
      rival(world, GREAT, { generation: near, firstGeneration: near }),
    ),
  );
  expect(world.node.info.generation).toBe(near + 1);
});

test.each<[string, Status, number]>([
  ['a departure', 'left', 0],
  ['a later generation', 'alive', 5],
  ['a later generation and a death', 'dead', 5],
])('a false report of %s is answered with a higher generation', (_, status, laterMs) => {
  const world = among(...OTHERS);
  const { generation } = world.node.info;
  world.gossip('b', world.updateAboutSelf(status, { generation: generation + laterMs }));
  expect(world.node.info).toMatchObject({
    generation: generation + laterMs + 1,
    firstGeneration: generation,
  });
  expect(world.sentOf('gossip', 'b')[0]?.message.updates[0]?.info).toBe(world.node.info);
  expect(loadSaved(world.saved).generation).toBe(generation + laterMs + 1);
});

test.each<[string, Partial<MemberInfo>]>([
  ['a higher incarnation', { incarnation: 7 }],
  ['the highest incarnation', { incarnation: INCARNATION_MAX }],
  ['other tags', { tags: { role: 'king' } }],
  ['other streams', { streams: 'no' }],
])('a false report of %s is answered with a higher incarnation', (_, change) => {
  const world = among(...OTHERS);
  const { generation, tags } = world.node.info;
  const forged = world.updateAboutSelf('alive', change);
  world.gossip('b', forged);
  const { info } = world.node;
  expect(compareUpdates(info, 'alive', forged.info, 'alive')).toBeGreaterThan(0);
  expect(info).toMatchObject({ tags, firstGeneration: generation });
  expect(world.sentOf('gossip', 'b')[0]?.message.updates[0]?.info).toBe(info);
  world.gossip('b', world.updateAboutSelf('alive'));
  expect(world.node.info).toBe(info);
});

test('an update with the nodeId of this node under another name is stored as left', () => {
  const world = among(...OTHERS);
  const own = world.node.info;
  const ghost = { peer: own.peer, start: own.generation };
  world.gossip('b', world.update('ghost', 'alive', { ...ghost, incarnation: 3 }));
  expect(world.status('ghost')).toBe('left');
  world.gossip('b', world.update('ghost', 'suspect', { ...ghost, incarnation: 9 }));
  world.run(1000);
  expect(world.updatesSent('ghost').map(({ status }) => status)).toContain('left');
  expect(world.status('ghost')).toBe('left');
});

// Eviction and leaving.

test('an evicted node reports it and stops', () => {
  const world = among(...OTHERS);
  world.gossip('b', world.updateAboutSelf('evicted'));
  expect(world.events).toMatchObject([
    { type: 'member-evicted', member: { name: 'self', status: 'evicted' } },
  ]);
  expect(world.stopped).toBe('evicted');
});

test('an eviction of an earlier generation stops the node, too', () => {
  const world = among(...OTHERS);
  const { generation } = world.node.info;
  const later = rival(world, SMALL, {
    generation: generation + 500,
    firstGeneration: generation + 500,
  });
  world.gossip('b', world.updateAboutSelf('alive', later));
  world.gossip('b', world.updateAboutSelf('evicted', { generation, incarnation: 0 }));
  expect(world.stopped).toBe('evicted');
});

test('a leaving node refutes nothing', () => {
  const world = among(...OTHERS);
  world.command((node, env) => node.leave(env));
  world.gossip('b', world.updateAboutSelf('suspect', {}, ['c']));
  expect(world.node.info.incarnation).toBe(0);
  expect(world.node.self.status).toBe('left');
});

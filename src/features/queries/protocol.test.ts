import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { NO_RANGE } from '../kit/fan-out-tree.ts';
import type { Query, QueryAnswer } from './messages.ts';
import type { QuerySpec } from './sent-queries.ts';

const CALM = {
  probeIntervalMs: 3_600_000,
  exchangeIntervalMs: 86_400_000,
  reconnectIntervalMs: 86_400_000,
} as const;
const ID = 'aaaaaaaaaaaaaaaa';
const bytes = (...values: number[]): Uint8Array => new Uint8Array(values);

function among(...names: string[]): IsolatedNode {
  return new IsolatedNode(CALM).startAmong(...names);
}

function ask(world: IsolatedNode, change: Partial<QuerySpec> = {}): string {
  return world.command((node, env) => {
    const question = { name: 'what', payload: bytes(), deadlineMs: 5000, ...change };
    return node.queries.ask(env, question);
  });
}

/** A simulated member sends a reply. */
function say(
  world: IsolatedNode,
  from: string,
  id: string,
  verdict: QueryAnswer['outcome'],
  value = bytes(),
): void {
  world.receive(from, { type: 'query-answer', id, outcome: verdict, value });
}

function queryFrom(asker: string, change: Partial<Query> = {}): Query {
  return {
    type: 'query',
    id: ID,
    asker,
    name: 'what',
    payload: bytes(7),
    where: {},
    ...NO_RANGE,
    remainingMs: 5000,
    spreadMs: 0,
    acknowledge: true,
    ...change,
  };
}

// Sent queries.

test('a few members receive a query directly, and this node answers it too', () => {
  const world = among('b', 'c');
  const id = ask(world, { payload: bytes(1, 2) });
  expect(world.sent).toEqual([]); // The caller must know the id first.
  world.run(1);
  const asked = world.sentOf('query');
  expect(new Set(asked.map(({ to }) => to))).toEqual(new Set([world.route('b'), world.route('c')]));
  expect(asked[0]?.message).toMatchObject({ id, asker: 'self', ...NO_RANGE, spreadMs: 0 });
  expect(world.eventsOf('query-received')).toMatchObject([{ id, from: 'self', leftMs: 5000 }]);
  world.command((node, env) => node.queries.respond(env, id, bytes(3)));
  say(world, 'b', id, 'acknowledged');
  say(world, 'b', id, 'answered', bytes(4));
  say(world, 'c', id, 'failed', bytes(5));
  expect(world.eventsOf('query-acknowledged')).toMatchObject([{ by: 'self' }, { by: 'b' }]);
  expect(world.eventsOf('query-answered')).toMatchObject([
    { by: 'self', value: bytes(3) },
    { by: 'b', value: bytes(4) },
  ]);
  expect(world.eventsOf('query-refused')).toMatchObject([{ by: 'c', why: 'failed' }]);
  const counts = { asked: 3, acknowledged: 3, answered: 2 };
  expect(world.eventsOf('query-ended')).toMatchObject([{ id, why: 'complete', counts }]);
  world.run(10_000);
  expect(world.eventsOf('query-ended')).toHaveLength(1);
});

test('queries select members by name and by tag', () => {
  const world = among('b', 'c', 'd');
  world.gossip('d', world.update('d', 'alive', { tags: { role: 'worker' }, incarnation: 1 }));
  const asked = (change: Partial<QuerySpec>): number => {
    world.clearEffects();
    ask(world, change);
    world.run(1);
    return world.sentOf('query').length;
  };
  expect(asked({ names: ['b', 'nobody'] })).toBe(1);
  expect(world.sentOf('query', 'b')).toHaveLength(1);
  expect(asked({ where: { role: 'worker' } })).toBe(1);
  expect(world.sentOf('query', 'd')).toHaveLength(1);
  expect(asked({ where: { role: 'boss' } })).toBe(0);
  expect(world.eventsOf('query-ended')).toMatchObject([{ why: 'complete', counts: { asked: 0 } }]);
});

test('a copy is repeated until it is acknowledged or the query ends', () => {
  const world = among('b', 'c');
  const id = ask(world);
  world.run(1);
  world.receive('b', { type: 'query-receipt', id, of: 'query' });
  expect(world.eventsOf('query-acknowledged')).toMatchObject([{ by: 'self' }, { by: 'b' }]);
  world.run(4999);
  expect(world.sentOf('query', 'b')).toHaveLength(1);
  const tries = world.sentOf('query', 'c').length;
  expect(tries).toBeGreaterThan(4);
  expect(tries).toBeLessThan(30);
  expect(world.eventsOf('query-ended')).toMatchObject([{ why: 'deadline' }]);
  world.run(10_000);
  expect(world.sentOf('query', 'c')).toHaveLength(tries);
});

test('a query ends with enough answers, and does not wait for members that left', () => {
  const world = among('b', 'c', 'd');
  const one = ask(world, { answersMax: 1, names: ['b', 'c'] });
  const all = ask(world, { names: ['b', 'c'] });
  world.run(1);
  say(world, 'b', one, 'answered');
  say(world, 'b', all, 'answered');
  expect(world.eventsOf('query-ended')).toMatchObject([{ id: one, why: 'enough' }]);
  world.gossip('d', world.update('c', 'left'));
  expect(world.eventsOf('query-ended')).toMatchObject([{ id: one }, { id: all, why: 'complete' }]);
});

test('a query that ends with the answer of this node is not sent', () => {
  const world = among(...Array.from({ length: 40 }, (_, i) => `m${i}`));
  ask(world, { name: 'hearsay:ping', answersMax: 1 });
  world.run(5000);
  expect(world.eventsOf('query-ended')).toMatchObject([{ why: 'enough' }]);
  expect(world.sentOf('query')).toEqual([]);
});

test('a cancelled query causes no more events', () => {
  const world = among('b');
  const id = ask(world);
  const cancel = (): boolean => world.command((node, env) => node.queries.cancel(env, id));
  expect([cancel(), cancel()]).toEqual([true, false]);
  world.run(10_000);
  expect(world.sentOf('query')).toEqual([]);
  expect(world.eventsOf('query-ended')).toMatchObject([{ why: 'cancelled' }]);
});

test('eight members forward a query to many; silent ones receive it directly later', () => {
  const names = Array.from({ length: 40 }, (_, i) => `m${i}`);
  const world = among(...names);
  ask(world);
  world.run(1);
  const first = world.sentOf('query');
  expect(first).toHaveLength(8);
  for (const { message } of first) expect(message.first < message.last).toBe(true);
  expect(first[0]?.message.spreadMs).toBe(41);
  world.run(2000);
  const direct = world.sentOf('query').filter(({ message }) => message.first > message.last);
  expect(new Set(direct.map(({ to }) => to)).size).toBe(40);
});

test('a delegate that fails is replaced by another member of its part', () => {
  const world = among(...Array.from({ length: 40 }, (_, i) => `m${i}`));
  ask(world);
  world.run(1);
  const { to, message } = world.sentOf('query')[0]!;
  world.failSend(to, 0, 'gone');
  const other = world.sentOf('query').at(-1)!;
  expect(other.to).not.toBe(to);
  expect(other.message).toMatchObject({ first: message.first, last: message.last });
});

test.each([
  ['QUERY_TOO_LARGE', { payload: new Uint8Array(65_538) }],
  ['BAD_OPTION', { name: '' }],
  ['BAD_OPTION', { name: 'n'.repeat(129) }],
  ['BAD_OPTION', { name: 5 as never }],
  ['BAD_OPTION', { names: 'b' as never }],
  ['BAD_OPTION', { names: [undefined as never] }],
  ['BAD_OPTION', { deadlineMs: 0 }],
  ['BAD_OPTION', { deadlineMs: 600_001 }],
  ['BAD_OPTION', { deadlineMs: '5000' as never }],
  ['BAD_OPTION', { answersMax: 0 }],
  ['TAGS_TOO_LARGE', { where: { tag: 'x'.repeat(600) } }],
])('invalid options are refused: %s', (code, change) => {
  const world = among('b');
  expect(() => ask(world, change)).toThrow(expect.objectContaining({ code }));
  world.run(1000);
  expect(world.sentOf('query')).toEqual([]);
});

test('a query too large for a packet goes by stream', () => {
  const world = among('b');
  const where = { role: 'w'.repeat(500) };
  world.gossip('b', world.update('b', 'alive', { tags: where, incarnation: 1 }));
  world.clearEffects();
  ask(world, { where, payload: new Uint8Array(1024) });
  world.run(1);
  expect(world.sentOf('query')).toMatchObject([{ to: world.route('b') }]);
  expect(world.sentOf('query')[0]?.token).toBeGreaterThan(0);
});

// Received queries.

test('a query is delivered once, and its answer is repeated until it is acknowledged', () => {
  const world = among('b', 'c');
  for (const sender of ['b', 'c', 'b']) world.receive(sender, queryFrom('b'));
  expect(world.eventsOf('query-received')).toMatchObject([
    { id: ID, name: 'what', payload: bytes(7), from: 'b', leftMs: 5000 },
  ]);
  expect(world.sentOf('query-receipt')).toHaveLength(3);
  expect(world.node.queries.counts).toMatchObject({ received: 1, repeated: 2 });
  const respond = (): boolean => {
    return world.command((node, env) => node.queries.respond(env, ID, bytes(1)));
  };
  expect([respond(), respond()]).toEqual([true, false]);
  world.run(1000);
  const answers = world.sentOf('query-answer', 'b').filter(({ message }) => {
    return message.outcome === 'answered';
  });
  expect(answers.length).toBeGreaterThan(2);
  world.receive('c', { type: 'query-receipt', id: ID, of: 'answer' }); // Did not start the query.
  world.receive('b', { type: 'query-receipt', id: ID, of: 'answer' });
  world.clearEffects();
  world.run(10_000);
  expect(world.sentOf('query-answer')).toEqual([]);
  world.receive('b', queryFrom('b'));
  expect(world.eventsOf('query-received')).toEqual([]);
});

test('replies wait for their time, and an early answer replaces the acknowledgement', () => {
  const world = among('b');
  world.receive('b', queryFrom('b', { spreadMs: 1000 }));
  world.command((node, env) => node.queries.respond(env, ID, bytes(1)));
  expect(world.sentOf('query-answer')).toEqual([]);
  world.run(1000);
  const verdicts = world.sentOf('query-answer').map(({ message }) => message.outcome);
  expect(new Set(verdicts)).toEqual(new Set(['answered']));
});

test('a query with a slow handler is acknowledged first', () => {
  const world = among('b');
  world.receive('b', queryFrom('b'));
  world.run(1);
  expect(world.sentOf('query-answer')).toMatchObject([{ message: { outcome: 'acknowledged' } }]);
  world.receive('b', { type: 'query-receipt', id: ID, of: 'acknowledgement' });
  world.clearEffects();
  world.run(1000);
  expect(world.sentOf('query-answer')).toEqual([]);
  world.command((node, env) => node.queries.refuse(env, ID, 'failed', bytes(9)));
  expect(world.sentOf('query-answer')).toMatchObject([{ message: { outcome: 'failed' } }]);
});

test('an answer after the deadline is refused, and the query is removed later', () => {
  const world = among('b');
  world.receive('b', queryFrom('b', { remainingMs: 100 }));
  world.run(200);
  const late = world.command((node, env) => node.queries.respond(env, ID, bytes(1)));
  expect(late).toBe(false);
  const remembered = (): number | undefined =>
    world.node.holdings().find(({ what }) => what === 'queries remembered')?.count;
  expect(remembered()).toBe(1);
  world.run(20_000);
  expect(remembered()).toBe(0);
});

test('an answer over 64 kB throws, and the other node receives a refusal', () => {
  const world = among('b');
  world.receive('b', queryFrom('b'));
  expect(() =>
    world.command((node, env) => node.queries.respond(env, ID, new Uint8Array(65_538))),
  ).toThrow(withCode('QUERY_TOO_LARGE'));
  world.run(1);
  expect(world.sentOf('query-answer').at(-1)).toMatchObject({ message: { outcome: 'too-large' } });
});

test('a query is forwarded once to the members with its tags in its range', () => {
  const world = among('b', 'c', 'd', 'e');
  for (const name of ['b', 'c', 'd']) {
    world.gossip(name, world.update(name, 'alive', { tags: { role: 'x' }, incarnation: 1 }));
  }
  world.clearEffects();
  const range = { first: '0000000000000000', last: 'ffffffffffffffff' };
  for (const _ of [1, 2]) world.receive('c', queryFrom('b', { ...range, where: { role: 'x' } }));
  const passed = new Set(world.sentOf('query').map(({ to }) => to));
  expect(passed).toEqual(new Set([world.route('c'), world.route('d')]));
  expect(world.sentOf('query')).toHaveLength(2);
});

test('the protocol itself answers names that begin with hearsay:', () => {
  const world = among('b');
  world.node.queries.provide('hearsay:twice', (_env, payload) => bytes(...payload, ...payload));
  world.receive('b', queryFrom('b', { name: 'hearsay:twice' }));
  expect(world.sentOf('query-answer')).toMatchObject([
    { message: { outcome: 'answered', value: bytes(7, 7) } },
  ]);
  expect(world.eventsOf('query-received')).toEqual([]);
});

// Invalid messages and limits.

test('answers of members that were not asked do not count', () => {
  const world = among('b', 'c');
  const id = ask(world, { names: ['b'] });
  world.run(1);
  say(world, 'c', id, 'answered'); // Was not asked.
  say(world, 'b', ID, 'answered'); // Another query.
  expect(world.eventsOf('query-answered')).toEqual([]);
  expect(world.sentOf('query-receipt')).toHaveLength(2); // So that it stops repeating them.
  say(world, 'b', id, 'answered');
  say(world, 'b', id, 'answered');
  expect(world.eventsOf('query-answered')).toHaveLength(1);
  say(world, 'b', id, 'answered');
  world.command((node, env) => {
    node.receive(env, world.book.peer('10.9.9.9:1', ID), queryFrom('b'));
  });
  expect(world.node.queries.counts).toMatchObject({ strayAnswers: 4, strangers: 1 });
});

test('a query of an unknown node, or with the name of this node, is rejected', () => {
  const world = among('b');
  world.receive('b', queryFrom('self'));
  world.receive('b', queryFrom('nobody'));
  expect(world.events).toEqual([]);
  expect(world.sent).toEqual([]);
  expect(world.node.queries.counts).toMatchObject({ received: 0, strangers: 2 });
});

test('queries above the limit are refused as busy', () => {
  const world = among('b');
  for (let i = 0; i < 3000; i++) {
    world.receive(
      'b',
      queryFrom('b', { id: i.toString(16).padStart(16, '0'), remainingMs: 600_000 }),
    );
  }
  expect(world.node.queries.counts).toMatchObject({ received: 1024, busy: 1976 });
  const busy = world.sentOf('query-answer').filter(({ message }) => message.outcome === 'busy');
  expect(busy).toHaveLength(1976);
  for (const { count, countMax } of world.node.holdings()) {
    expect(count).toBeLessThanOrEqual(countMax);
  }
});

test('the number of finished queries is limited: the oldest are removed', () => {
  const world = among('b');
  for (let i = 0; i < 9_000; i++) {
    const id = i.toString(16).padStart(16, '0');
    world.receive('b', queryFrom('b', { id, name: 'hearsay:ping', acknowledge: false }));
    world.receive('b', { type: 'query-receipt', id, of: 'answer' });
    if (i % 1000 === 0) world.clearEffects();
  }
  const held = world.node.holdings().find(({ what }) => what === 'queries remembered');
  expect(held).toMatchObject({ count: 8192, countMax: 8192 });
});

test('a node can have 64 queries of its own open', () => {
  const world = among('b');
  for (let i = 0; i < 64; i++) ask(world);
  expect(() => ask(world)).toThrow(withCode('TOO_MANY_QUERIES'));
  world.run(5000);
  expect(() => ask(world)).not.toThrow();
});

test('a long absence ends the queries of a node', () => {
  const world = among('b');
  ask(world);
  world.run(1);
  world.env.wallMs += 25 * 3_600_000;
  world.stall(25 * 3_600_000);
  expect(world.eventsOf('query-ended')).toHaveLength(1);
});

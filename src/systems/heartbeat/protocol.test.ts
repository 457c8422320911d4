import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { RouteBook } from '../../core/transport/route-book.ts';
import { ANYONE, type Peer } from '../../core/index.ts';
import { RecordingEnv } from '../../../test/support/recording-env.ts';
import { heartbeatConfig, type HeartbeatConfig } from './config.ts';
import { encodeIncarnation, HeartbeatProtocol, Timer, latestIncarnation } from './protocol.ts';
import type { MemberEntry, HeartbeatEvent, HeartbeatMessage } from './messages.ts';

const SEED = '10.0.0.9:1';

/** Starts one node, and creates entries of other members. */
function setUp(
  given: Partial<HeartbeatConfig> = {},
  saved: Uint8Array[] = [],
): {
  readonly book: RouteBook;
  readonly env: RecordingEnv<HeartbeatMessage, HeartbeatEvent>;
  readonly node: HeartbeatProtocol;
  readonly route: (id: number) => Peer;
  readonly entry: (name: string, change?: Partial<MemberEntry>) => MemberEntry;
  readonly receive: (...entries: MemberEntry[]) => void;
  readonly events: () => string[];
} {
  const book = new RouteBook({ permanent: true });
  const route = (id: number): Peer => book.peer(`10.0.0.${id}:1`, `${id}`.padStart(16, '0'));
  const env = new RecordingEnv<HeartbeatMessage, HeartbeatEvent>(route(1));
  const node = new HeartbeatProtocol(heartbeatConfig({ name: 'self', ...given }), book, saved);
  node.start(env);
  return {
    book,
    env,
    node,
    route,
    entry: (name, change = {}) => {
      const peer = route(100 + name.charCodeAt(0));
      return { name, peer, incarnation: 50, heartbeat: 10, status: 'alive', ...change };
    },
    receive: (...entries) =>
      node.receive(env, route(99), { type: 'gossip', entries: entries, wantsReply: false }),
    events: () => env.of('emit').map(({ event }) => describe(event)),
  };
}

function describe(event: HeartbeatEvent): string {
  if (event.type === 'departed') return event.type;
  return `${event.type} ${event.member.name}${'own' in event && event.own ? ' own' : ''}`;
}

function statusOf(node: HeartbeatProtocol, name: string): string | undefined {
  return [...node.members()].find((member) => member.name === name)?.status;
}

test('start saves the system time as incarnation, and sets timers at random times', () => {
  const { env, node } = setUp();
  expect(env.take()).toEqual([
    { type: 'save', record: encodeIncarnation(env.wallMs), durable: true },
    { type: 'after', delayMs: expect.any(Number), timer: Timer.Heartbeat, arg: 0 },
    { type: 'after', delayMs: expect.any(Number), timer: Timer.Gossip, arg: 0 },
  ]);
  expect(node.ownEntry).toMatchObject({ incarnation: env.wallMs, heartbeat: 0, status: 'alive' });
  const phases = Array.from({ length: 50 }, (_, seed) => {
    const other = new RecordingEnv<HeartbeatMessage, HeartbeatEvent>(env.self, seed);
    setUpLike(other);
    return other.of('after').map(({ delayMs }) => delayMs);
  });
  for (const [timer, intervalMs] of [1000, 500].entries()) {
    const delays = phases.map((phase) => phase[timer]!);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(0);
    expect(Math.min(...delays)).toBeLessThan(intervalMs / 4);
    expect(Math.max(...delays)).toBeGreaterThan((3 * intervalMs) / 4);
    expect(Math.max(...delays)).toBeLessThan(intervalMs);
  }
});

function setUpLike(env: RecordingEnv<HeartbeatMessage, HeartbeatEvent>): void {
  const book = new RouteBook({ permanent: true });
  book.peer('10.0.0.1:1', '0000000000000001');
  new HeartbeatProtocol(heartbeatConfig({ name: 'self' }), book, []).start(env);
}

test('the incarnation is higher than the saved one, also if the clock was set back', () => {
  const { node } = setUp({}, [encodeIncarnation(1_800_000_000_000)]);
  expect(node.ownEntry.incarnation).toBe(1_800_000_000_001);
});

test('an instance raises its incarnation above that of an earlier instance, and saves it', () => {
  const { env, node, route, entry, receive } = setUp();
  env.take();
  const past = env.wallMs + 5;
  receive(entry('self', { peer: route(200), incarnation: past, heartbeat: 7 }));
  expect(node.ownEntry).toMatchObject({ incarnation: past + 1, peer: env.self, status: 'alive' });
  expect(env.take()).toEqual([
    { type: 'save', record: encodeIncarnation(past + 1), durable: true },
  ]);
  receive(entry('self', { peer: route(200), incarnation: past - 1 }));
  expect(node.ownEntry.incarnation).toBe(past + 1);
});

test('a node refutes wrong entries about itself', () => {
  const { env, node, receive } = setUp();
  receive({ ...node.ownEntry, status: 'suspect' });
  expect(node.ownEntry).toMatchObject({ heartbeat: 1, status: 'alive', peer: env.self });
  receive({ ...node.ownEntry, heartbeat: 40, status: 'dead' });
  expect(node.ownEntry).toMatchObject({ heartbeat: 41, status: 'alive' });
  receive({ ...node.ownEntry, heartbeat: 40, status: 'dead' });
  expect(node.ownEntry.heartbeat).toBe(41);
});

test('each heartbeat rises by one, and has the current route', () => {
  const { env, node, route } = setUp();
  env.take();
  env.self = route(2);
  node.wake(env, Timer.Heartbeat);
  expect(node.ownEntry).toMatchObject({ heartbeat: 1, peer: route(2) });
  expect(env.take()).toEqual([{ type: 'after', delayMs: 1000, timer: Timer.Heartbeat, arg: 0 }]);
});

test('a node without live members gossips to its seeds, but not to itself', () => {
  const { book, env, node } = setUp({ seeds: [SEED, '10.0.0.1:1'], mode: 'push' });
  const seed = book.peer(SEED, ANYONE);
  expect(env.of('keep')).toEqual([{ type: 'keep', peer: seed }]);
  env.take();
  node.wake(env, Timer.Gossip);
  const message: HeartbeatMessage = { type: 'gossip', entries: [node.ownEntry], wantsReply: false };
  expect(env.take()).toEqual([
    { type: 'send', to: seed, message },
    { type: 'after', delayMs: 500, timer: Timer.Gossip, arg: 0 },
  ]);
  expect(node.rounds).toBe(1);
});

test('a node with live members retries a removed seed until it is back', () => {
  const { book, entry, env, node, receive, route } = setUp({ seeds: [SEED] });
  const retries = (): number => {
    env.take();
    for (let round = 0; round < 20; round++) node.wake(env, Timer.Gossip);
    return env.of('send').filter(({ to }) => to === book.peer(SEED, ANYONE)).length;
  };
  receive(entry('a'));
  expect(retries()).toBe(0);
  receive(entry('s', { peer: route(9), status: 'dead' }), entry('b', { status: 'dead' }));
  expect(retries()).toBe(2);
  receive(entry('s', { peer: route(9), heartbeat: 11 }));
  expect(retries()).toBe(0);
});

test('gossip goes to `fanout` different live members with equal probability', () => {
  const { env, node, entry, receive } = setUp({ seeds: [SEED], fanout: 2 });
  const suspect = entry('s', { status: 'suspect' });
  receive(suspect, entry('a'), entry('b'), entry('d'), entry('l'));
  receive(entry('d', { status: 'dead' }), entry('l', { status: 'left' }));
  const counts = new Map<Peer, number>();
  for (let i = 0; i < 600; i++) {
    env.take();
    node.wake(env, Timer.Gossip);
    const sends = env.of('send');
    expect(new Set(sends.map(({ to }) => to)).size).toBe(2);
    for (const { to } of sends) counts.set(to, (counts.get(to) ?? 0) + 1);
    expect(sends.every(({ message }) => message === sends[0]!.message)).toBe(true);
  }
  expect(new Set(counts.keys())).toEqual(new Set([suspect.peer, entry('a').peer, entry('b').peer]));
  for (const count of counts.values()) expect(Math.abs(count - 400)).toBeLessThan(70); // 6 sigma.
});

test('with a large fanout, gossip goes to each member once', () => {
  const { env, node, entry, receive } = setUp({ fanout: 5 });
  receive(entry('a'), entry('b'));
  node.wake(env, Timer.Gossip);
  expect(env.of('send').map(({ to }) => to)).toEqual([entry('a').peer, entry('b').peer]);
});

test('in push-pull mode the receiver sends its table back once', () => {
  const { env, node, entry, route } = setUp({ mode: 'push-pull' });
  node.receive(env, route(7), { type: 'gossip', entries: [entry('a')], wantsReply: true });
  const answer: HeartbeatMessage = {
    type: 'gossip',
    entries: [node.ownEntry, entry('a')],
    wantsReply: false,
  };
  expect(env.of('send')).toEqual([{ type: 'send', to: route(7), message: answer }]);
  env.take();
  node.receive(env, route(7), answer);
  expect(env.of('send')).toEqual([]);
});

test('after `gone` the table goes to the new instance, and other failures are ignored', () => {
  const { book, env, node, entry, receive } = setUp({ mode: 'push' });
  receive(entry('a'));
  env.take();
  for (const why of ['refused', 'lost', 'local'] as const) {
    node.unreachable(env, entry('a').peer, 0, why);
  }
  expect(env.take()).toEqual([]);
  node.unreachable(env, entry('a').peer, 0, 'gone');
  const message = { type: 'gossip', entries: [node.ownEntry, entry('a')], wantsReply: false };
  expect(env.take()).toEqual([{ type: 'send', to: book.anyoneAt(entry('a').peer), message }]);
});

test('a large table needs several messages, and only one wants a reply', () => {
  const { env, node, entry, receive } = setUp({ packetBytesMax: 256, fanout: 1 });
  receive(...'abcdefghij'.split('').map((name) => entry(name)));
  node.wake(env, Timer.Gossip);
  const messages = env.of('send').map(({ message }) => message);
  expect(messages.length).toBeGreaterThan(1);
  expect(messages.flatMap(({ entries }) => entries.map(({ name }) => name)).join(' ')).toBe(
    'self a b c d e f g h i j',
  );
  expect(messages.map(({ wantsReply }) => wantsReply)).toEqual(
    messages.map((_, i) => i === messages.length - 1),
  );
});

test('without heartbeats a member is suspect after 5 s, dead after 10, removed after 15', () => {
  const { env, node, entry, receive, events } = setUp();
  receive(entry('a'));
  env.take();
  const at = (ms: number): string | undefined => {
    env.advance(ms);
    node.wake(env, Timer.Gossip);
    return statusOf(node, 'a');
  };
  expect([at(4999), at(1), at(4999), at(1)]).toEqual(['alive', 'suspect', 'suspect', 'dead']);
  expect([at(4999), at(1)]).toEqual(['dead', undefined]);
  expect(events()).toEqual(['member-suspected a own', 'member-failed a own']);
  expect(env.of('forget')).toEqual([{ type: 'forget', peer: entry('a').peer }]);
  env.take();
  receive(
    entry('a'),
    entry('a', { status: 'dead' }),
    entry('a', { incarnation: 49, heartbeat: 99 }),
  );
  expect([statusOf(node, 'a'), events()]).toEqual([undefined, []]);
  receive(entry('a', { heartbeat: 11 }));
  expect([statusOf(node, 'a'), events()]).toEqual(['alive', ['member-joined a']]);
});

test('a worse status from gossip is accepted, but does not extend the timeouts', () => {
  const { env, node, entry, receive, events } = setUp();
  receive(entry('a'));
  env.advance(4000);
  receive(entry('a', { status: 'suspect' }));
  env.advance(6000);
  node.wake(env, Timer.Gossip);
  expect(statusOf(node, 'a')).toBe('dead');
  expect(events()).toEqual(['member-joined a', 'member-suspected a', 'member-failed a own']);
});

test('a higher heartbeat refutes a suspicion, and a higher incarnation is a new instance', () => {
  const { env, entry, receive, events, route } = setUp();
  receive(entry('a'), entry('a', { status: 'suspect' }), entry('a', { heartbeat: 11 }));
  receive(entry('a', { heartbeat: 11, status: 'dead' }), entry('a', { heartbeat: 12 }));
  receive(entry('a', { incarnation: 51, heartbeat: 0, peer: route(3) }));
  expect(events()).toEqual([
    'member-joined a',
    'member-suspected a',
    'member-refuted a',
    'member-failed a',
    'member-rejoined a',
    'member-rejoined a',
  ]);
  expect(env.of('keep').map(({ peer }) => peer)).toEqual([entry('a').peer, route(3)]);
  expect(env.of('forget').map(({ peer }) => peer)).toEqual([entry('a').peer]);
});

test('unknown dead members only get a tombstone', () => {
  const { env, node, entry, receive, events } = setUp();
  receive(entry('a', { status: 'dead' }), entry('b', { status: 'left' }));
  receive(entry('a'), entry('b'));
  expect([...node.members()]).toHaveLength(1);
  expect([events(), env.of('keep')]).toEqual([[], []]);
});

test('with a full address book no member is added', () => {
  const { env, node, entry, receive, route } = setUp();
  receive(entry('a'));
  env.keeps = false;
  receive(entry('b'), entry('a', { incarnation: 60, peer: route(3) }));
  expect([...node.members()].map(({ name, start }) => [name, start])).toEqual([
    ['self', node.ownEntry.incarnation],
    ['a', 50],
  ]);
});

test('a node that leaves gossips that in four rounds without heartbeats, then stops', () => {
  const { env, node, entry, receive, events } = setUp({ fanout: 1 });
  receive(entry('a'));
  env.take();
  node.leave(env);
  node.leave(env);
  const farewell: MemberEntry = { ...node.ownEntry, heartbeat: 1, status: 'left' };
  const rounds = [env.of('send').length];
  while (env.of('stop').length === 0) {
    node.wake(env, Timer.Heartbeat);
    receive({ ...farewell, status: 'dead', heartbeat: 9 });
    node.wake(env, Timer.Gossip);
    rounds.push(env.of('send').length);
  }
  expect(rounds).toEqual([1, 2, 3, 4]);
  expect(env.of('send').every(({ message }) => message.entries[0]!.status === 'left')).toBe(true);
  expect(node.ownEntry).toEqual(farewell);
  expect(events()).toEqual(['departed']);
  expect(env.take().at(-1)).toEqual({ type: 'stop', reason: 'left' });
});

test('no failure is reported for a member that has left', () => {
  const { env, node, entry, receive, events } = setUp();
  receive(
    entry('a'),
    entry('a', { heartbeat: 11, status: 'left' }),
    entry('a', { status: 'dead' }),
  );
  for (let i = 0; i < 40; i++) {
    env.advance(500);
    node.wake(env, Timer.Gossip);
  }
  expect(events()).toEqual(['member-joined a', 'member-left a']);
  expect(statusOf(node, 'a')).toBeUndefined();
});

test('a node that leaves alone stops at once', () => {
  const { env, node } = setUp();
  node.leave(env);
  expect(env.of('stop')).toEqual([{ type: 'stop', reason: 'left' }]);
});

test('loaded members cause no events', () => {
  const { env, node, entry, events } = setUp();
  node.loadMembers(env, [node.ownEntry, entry('a'), entry('b')]);
  expect([...node.members()].map(({ name }) => name)).toEqual(['self', 'a', 'b']);
  expect(events()).toEqual([]);
  expect(env.of('keep')).toHaveLength(2);
});

test('tables with the same live members have the same checksum', async () => {
  const names = fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd'));
  await fc.assert(
    fc.property(names, names, (some, others) => {
      const one = setUp();
      const two = setUp();
      one.receive(...some.map((name) => one.entry(name)));
      two.receive(...others.map((name) => two.entry(name, { heartbeat: 99, status: 'suspect' })));
      two.receive(two.entry('e', { heartbeat: 1 }), two.entry('e', { status: 'dead' }));
      const same = some.toSorted().join('') === others.toSorted().join('');
      expect(one.node.checksum() === two.node.checksum()).toBe(same);
    }),
  );
});

test.each([
  [{ name: '' }, 'name'],
  [{ name: 'é'.repeat(65) }, 'name'],
  [{ mode: 'shout' as 'push' }, 'mode'],
  [{ fanout: 0 }, 'fanout'],
  [{ gossipIntervalMs: Number.NaN }, 'gossipIntervalMs'],
  [{ cleanupTimeoutMs: 5000 }, 'cleanupTimeoutMs'],
])('the configuration %j is refused with the name of the option', (given, option) => {
  expect(() => heartbeatConfig({ name: 'a', ...given })).toThrow(
    withCode('BAD_OPTION', new RegExp(`^${option}: `)),
  );
});

test.each([
  [2, 'continues'],
  [0, 'stops'],
])(
  'of two live nodes with one name the one with the greater nodeId stops: against %i it %s',
  (id, what) => {
    const { env, receive, node, route } = setUp();
    const rival = (): MemberEntry => {
      const incarnation = node.ownEntry.incarnation + 1;
      return { name: 'self', peer: route(id), incarnation, heartbeat: 1, status: 'alive' };
    };
    for (let i = 0; i < 5; i++) receive(rival());
    expect(env.of('stop')).toEqual([]);
    receive(rival());
    const stops = env.of('stop').map(({ reason }) => reason);
    expect(stops).toEqual(what === 'stops' ? ['name-taken'] : []);
  },
);

test('many earlier instances do not stop a node', () => {
  const { env, receive, node, route } = setUp();
  for (const id of [0, 20, 0, 21, 0, 22, 0, 23]) {
    const incarnation = node.ownEntry.incarnation + 1;
    receive({ name: 'self', peer: route(id), incarnation, heartbeat: 1, status: 'alive' });
  }
  expect(env.of('stop')).toEqual([]);
});

test('the latest saved incarnation is used, also in a damaged log', async () => {
  const starts = fc.array(fc.integer({ min: 0, max: 2 ** 48 - 1 }), { minLength: 1 });
  await fc.assert(
    fc.property(starts, fc.integer({ min: 0, max: 6 }), (all, kept) => {
      const whole = all.map((start) => encodeIncarnation(start));
      expect(latestIncarnation(whole)).toBe(Math.max(...all));
      const cut = [...whole.slice(0, -1), whole.at(-1)!.subarray(0, kept)];
      expect(latestIncarnation(cut)).toBe(Math.max(-1, ...all.slice(0, -1)));
    }),
  );
});

test('records of other versions are skipped', () => {
  expect(latestIncarnation([Uint8Array.of(2, 0, 0, 0, 0, 0, 9), encodeIncarnation(5)])).toBe(5);
  expect(latestIncarnation([])).toBe(-1);
});

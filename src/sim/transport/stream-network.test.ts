import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import {
  scriptedDesign,
  sendReliably,
  type ScriptedConfig,
  type ScriptedEnv,
  type ScriptedHost,
} from '../../../test/sim/scripted-design.ts';
import { ANYONE, type Peer } from '../../core/index.ts';
import type { NetworkModel } from '../../core/network/network.ts';
import { Simulation } from '../simulation.ts';

/** A round trip is 20 ms: a first message arrives after 30, a later one after 10. */
const NETWORK: NetworkModel = { latency: { type: 'constant', ms: 10 } };

function pair(config: ScriptedConfig = {}, network = NETWORK, seed = 1) {
  const simulation = new Simulation({ design: scriptedDesign, seed, network });
  const a = simulation.add('a', {});
  const b = simulation.add('b', config);
  simulation.run(1);
  return { simulation, a, b };
}

/** Messages and failures of a node, with the milliseconds since `sinceMs`. */
function heard(host: ScriptedHost, sinceMs: number): string[] {
  return host.protocol.calls
    .filter(({ what }) => what === 'receive' || what === 'unreachable')
    .map(({ text, token, now }) => `${text}${token || ''} ${Math.round(now - sinceMs)}`);
}

test('a dial takes a round trip; later messages use the connection, in order', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  sendReliably(a, b.self, 'one', 1);
  sendReliably(a, b.self, 'two', 2);
  simulation.run(50);
  sendReliably(a, b.self, 'three', 3);
  simulation.run(1_000);
  expect(heard(b, now)).toEqual(['one 30', 'two 30', 'three 60']);
  expect(b.protocol.calls.at(-1)!.peer).toBe(a.self);
  expect(heard(a, now)).toEqual([]);
  expect(simulation.counters).toMatchObject({ dials: 1, streamMessages: 3, failures: 0 });
});

test('a move does not lose the connection that a node dials after the failure', () => {
  const { simulation, a, b } = pair();
  let failures = 0;
  a.protocol.unreachable = (env, peer) => {
    if (++failures < 10) env.sendReliably(peer, { text: 'again' }, 1);
  };
  sendReliably(a, b.self, 'one', 1);
  simulation.apply({ type: 'move', node: 'a', address: '10.1.1.1:7946' });
  expect(failures).toBe(1);
});

test('each lane has its own connection', () => {
  const { simulation, a, b } = pair();
  a.call((_, env) => {
    env.sendReliably(b.self, { text: 'control' }, 1, 'control');
    env.sendReliably(b.self, { text: 'bulk' }, 2, 'bulk');
  });
  simulation.run(100);
  expect(b.protocol.texts('receive')).toEqual(['control', 'bulk']);
  expect(simulation.counters.dials).toBe(2);
});

test('a stream queues a megabyte, as a live one does', () => {
  const { simulation, a, b } = pair();
  a.call((_, env) => {
    for (let i = 1; i <= 20; i++) env.sendReliably(b.self, { text: 'x', padding: 60_000 }, i);
  });
  simulation.run(100);
  expect(b.protocol.texts('receive')).toHaveLength(17);
  expect(a.protocol.texts('unreachable')).toEqual(['local', 'local', 'local']);
  expect([...simulation.marks.keys()]).toEqual([
    'broken: sent more at once than a stream can queue',
  ]);
});

test('`afterSent` allows to send any amount, part by part', () => {
  const sendPart = (env: ScriptedEnv): void => {
    env.sendReliably(a.self, { text: 'x', padding: 60_000 }, 1);
    env.afterSent(a.self, 'control', 1);
  };
  const { simulation, a, b } = pair({ onWake: sendPart });
  b.call((_, env) => sendPart(env));
  simulation.run(1_000);
  expect(a.protocol.texts('receive').length).toBeGreaterThan(100);
  expect(b.protocol.texts('unreachable')).toEqual([]);
  simulation.apply({ type: 'crash', node: 'a' });
  simulation.run(100);
  // The last part has failed, so the next one was sent.
  expect(b.protocol.texts('unreachable')).toContain('refused');
});

test('a reply uses the connection of the request, even if dialled without a nodeId', () => {
  const answer = (env: { sendReliably(to: Peer, m: { text: string }, t: number): void }, p: Peer) =>
    env.sendReliably(p, { text: 'answer' }, 7);
  const { simulation, a, b } = pair({ onReceive: answer });
  const { now } = simulation;
  sendReliably(a, simulation.book.peer(b.address, ANYONE), 'ask', 1);
  simulation.run(100);
  expect(heard(b, now)).toEqual(['ask 30']);
  expect(heard(a, now)).toEqual(['answer 40']);
  expect(a.protocol.calls.at(-1)!.peer).toBe(b.self);
  sendReliably(a, b.self, 'again', 2);
  simulation.run(100);
  expect(simulation.counters.dials).toBe(1);
});

test('messages stay in order with loss; retransmissions take 200 ms, doubling', () => {
  const { simulation, a, b } = pair({}, { ...NETWORK, loss: 0.15 });
  const { now } = simulation;
  const texts = Array.from({ length: 200 }, (_, i) => `m${i}`);
  for (const [i, text] of texts.entries()) {
    sendReliably(a, b.self, text, i + 1);
    simulation.run(1);
  }
  simulation.run(20_000);
  expect(b.protocol.texts('receive')).toEqual(texts);
  expect(heard(b, now).some((line) => Number(line.split(' ')[1]) > 600)).toBe(true);
});

test('every message is delivered or reported as failed, once and in order', () => {
  for (let seed = 1; seed <= 40; seed++) {
    const network: NetworkModel = { latency: { type: 'uniform', minMs: 1, maxMs: 80 }, loss: 0.35 };
    const arrived: number[] = [];
    const onReceive: ScriptedConfig['onReceive'] = (_env, _from, text) =>
      arrived.push(Number(text));
    const { simulation, a, b } = pair({ onReceive }, network, seed);
    const sent = Array.from({ length: 60 }, (_, i) => i + 1);
    for (const i of sent) {
      if (i % 20 === 0) simulation.apply({ type: 'crash', node: 'b' });
      if (i % 20 === 3) simulation.apply({ type: 'restart', node: 'b' });
      sendReliably(a, b.self, `${i}`, i);
      simulation.run(97);
    }
    simulation.run(30_000);
    const calls = a.protocol.calls.filter(({ what }) => what === 'unreachable');
    const failed = calls.map(({ token }) => token);
    expect(new Set(failed).size).toBe(failed.length);
    expect(new Set(arrived).size).toBe(arrived.length);
    expect(arrived).toEqual(arrived.toSorted((x, y) => x - y));
    expect(new Set([...failed, ...arrived])).toEqual(new Set(sent));
  }
});

test('a crashed process refuses after a round trip', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  simulation.apply({ type: 'crash', node: 'b' });
  sendReliably(a, b.self, 'x', 5);
  simulation.run(10_000);
  expect(heard(a, now)).toEqual(['refused5 20']);
  expect(a.protocol.calls.at(-1)!.peer).toBe(b.self);
});

test('a message to a machine without power or an unused address fails after 5 s', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  simulation.apply({ type: 'power-off', node: 'b' });
  sendReliably(a, b.self, 'x', 1);
  sendReliably(a, simulation.book.peer('10.9.9.9:1', ANYONE), 'x', 2);
  simulation.run(10_000);
  expect(heard(a, now)).toEqual(['lost1 5000', 'lost2 5000']);
});

test('after a power failure, messages on an open connection fail after 20 s', () => {
  const { simulation, a, b } = pair();
  sendReliably(a, b.self, 'x', 1);
  simulation.run(100);
  const { now } = simulation;
  simulation.apply({ type: 'power-off', node: 'b' });
  sendReliably(a, b.self, 'y', 2);
  simulation.run(30_000);
  expect(heard(a, now)).toEqual(['lost2 20010']);
});

test('messages into a forgotten flow arrive on a new connection, and replies use it', () => {
  const { simulation, a, b } = pair();
  sendReliably(a, b.self, 'x', 1);
  simulation.run(1_000);
  const { now } = simulation;
  simulation.apply({ type: 'forget-flows', node: 'b' });
  sendReliably(a, b.self, 'y', 2);
  sendReliably(a, b.self, 'z', 3);
  simulation.run(3_000);
  sendReliably(b, a.self, 'reply', 4);
  simulation.run(30_000);
  expect(heard(b, now).slice(1)).toEqual(['y 2060', 'z 2060']);
  expect(heard(a, now)).toEqual(['reply 3010']);
  expect(simulation.counters.dials).toBe(2);
});

test('after a cut, a connection is replaced before the kernel would retransmit', () => {
  const { simulation, a, b } = pair();
  sendReliably(a, b.self, 'x', 1);
  simulation.run(1_000);
  simulation.apply({ type: 'partition', groups: [['b']] });
  sendReliably(a, b.self, 'y', 2);
  simulation.run(13_000); // The kernel has tried after 12.6 s, and tries again after 25.4 s.
  simulation.apply({ type: 'heal' });
  simulation.run(3_000);
  expect(b.protocol.texts('receive')).toEqual(['x', 'y']);
});

test('a slow link is not replaced', () => {
  const { simulation, a, b } = pair({}, { ...NETWORK, bandwidth: { bitsPerSecond: 100_000 } });
  a.call((_, env) => {
    for (let i = 1; i <= 4; i++) env.sendReliably(b.self, { text: 'x', padding: 60_000 }, i);
  });
  simulation.run(60_000);
  expect(b.protocol.texts('receive')).toHaveLength(4);
  expect(simulation.marks.has('connection-replaced')).toBe(false);
});

test('across a dropping partition, a message fails after 5 s, unless it heals before', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  simulation.apply({ type: 'partition', groups: [['b']] });
  sendReliably(a, b.self, 'x', 1);
  simulation.run(5_000);
  expect(heard(a, now)).toEqual(['lost1 5000']);
  sendReliably(a, b.self, 'y', 2);
  simulation.run(1_100);
  simulation.apply({ type: 'heal' });
  simulation.run(5_000);
  expect(heard(b, now)).toEqual(['y 8030']); // The third SYN leaves 3 s after the dial.
});

test.for([
  { hedgeAfterMs: undefined, atB: ['x 1030'], dials: 1 },
  { hedgeAfterMs: 200, atB: ['x 230'], dials: 2 },
])(
  'after a lost SYN, a hedge after $hedgeAfterMs ms gives $atB',
  ({ atB, dials, hedgeAfterMs }) => {
    const { simulation, a, b } = pair();
    Object.assign(a.protocol, { hedgeAfterMs });
    const { now } = simulation;
    simulation.apply({ type: 'partition', groups: [['b']] });
    sendReliably(a, b.self, 'x', 1);
    simulation.apply({ type: 'heal' });
    simulation.run(10_000);
    expect([heard(b, now), heard(a, now), simulation.counters.dials]).toEqual([atB, [], dials]);
  },
);

test.for([
  { after: 'crash', heardAtA: ['refused1 220'] },
  { after: 'power-off', heardAtA: ['lost1 5000'] },
] as const)('a dial is hedged once, and fails once after a $after', ({ after, heardAtA }) => {
  const { simulation, a, b } = pair();
  Object.assign(a.protocol, { hedgeAfterMs: 200 });
  const { now } = simulation;
  simulation.apply({ type: 'partition', groups: [['b']] });
  sendReliably(a, b.self, 'x', 1);
  simulation.apply({ type: 'heal' });
  simulation.apply({ type: after, node: 'b' });
  simulation.run(10_000);
  expect([heard(a, now), simulation.counters.dials]).toEqual([heardAtA, 2]);
});

test('across a rejecting partition, a message is refused after a round trip', () => {
  const { simulation, a, b } = pair();
  simulation.apply({ type: 'partition', groups: [['b']], mode: 'reject' });
  let { now } = simulation;
  sendReliably(a, b.self, 'x', 1);
  simulation.run(100);
  expect(heard(a, now)).toEqual(['refused1 20']);
  simulation.apply({ type: 'heal' });
  sendReliably(a, b.self, 'y', 2);
  simulation.run(100);
  simulation.apply({ type: 'partition', groups: [['b']], mode: 'reject' });
  ({ now } = simulation);
  sendReliably(a, b.self, 'z', 3);
  simulation.run(100);
  expect(heard(a, now).at(-1)).toBe('refused3 40'); // Reset, then refused at the second dial.
  expect(b.protocol.texts('receive')).toEqual(['y']);
});

test('a paused or starved node receives the messages when it continues', () => {
  for (const [begin, end] of [['pause', 'resume'] as const, ['starve', 'feed'] as const]) {
    const { simulation, a, b } = pair();
    const { now } = simulation;
    simulation.apply({ type: begin, node: 'b' });
    sendReliably(a, b.self, 'x', 1);
    sendReliably(a, b.self, 'y', 2);
    simulation.run(8_000);
    simulation.apply({ type: end, node: 'b' });
    simulation.run(1_000);
    expect(heard(b, now)).toEqual(['x 8000', 'y 8000']);
    expect(heard(a, now)).toEqual([]);
  }
});

test('a starved node sends its messages when it gets CPU again', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  simulation.apply({ type: 'starve', node: 'a' });
  sendReliably(a, b.self, 'x', 1);
  simulation.run(8_000);
  simulation.apply({ type: 'feed', node: 'a' });
  simulation.run(1_000);
  expect(heard(b, now)).toEqual(['x 8030']);
});

test('a paused sender learns of a failure when it resumes', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  simulation.apply({ type: 'crash', node: 'b' });
  sendReliably(a, b.self, 'x', 1);
  simulation.apply({ type: 'pause', node: 'a' });
  simulation.run(1_000);
  expect(heard(a, now)).toEqual([]);
  simulation.apply({ type: 'resume', node: 'a' });
  expect(heard(a, now)).toEqual(['refused1 1000']);
});

test('a message for an earlier instance at the address fails with `gone`', () => {
  const { simulation, a, b } = pair();
  const former = b.self;
  b.restart();
  const { now } = simulation;
  sendReliably(a, former, 'x', 1);
  sendReliably(a, former, 'y', 2);
  simulation.run(1_000);
  expect(heard(a, now)).toEqual(['gone1 40', 'gone2 40']);
  expect(b.protocol.texts('receive')).toEqual([]);
  expect(simulation.counters.failures).toBe(2);
});

test('a message on a connection broken by a restart is dialled again, once', () => {
  const { simulation, a, b } = pair();
  const former = b.self;
  sendReliably(a, former, 'x', 1);
  simulation.run(100);
  simulation.apply({ type: 'restart', node: 'b' });
  const { now } = simulation;
  sendReliably(a, former, 'y', 2);
  simulation.run(1_000);
  expect(heard(a, now)).toEqual(['gone2 50']); // The reset of the crash is there after 10 ms.
  expect(simulation.counters.dials).toBe(2);
});

test('after a crash, the next message dials again and is refused', () => {
  const { simulation, a, b } = pair();
  sendReliably(a, b.self, 'x', 1);
  simulation.run(100);
  simulation.apply({ type: 'crash', node: 'b' });
  simulation.run(100);
  const { now } = simulation;
  sendReliably(a, b.self, 'y', 2);
  simulation.run(1_000);
  expect(heard(a, now)).toEqual(['refused2 20']);
});

test('a message that a process did not read before its crash is lost', () => {
  const { simulation, a, b } = pair();
  simulation.apply({ type: 'pause', node: 'b' });
  sendReliably(a, b.self, 'x', 1);
  simulation.run(1_000);
  const { now } = simulation;
  simulation.apply({ type: 'crash', node: 'b' });
  simulation.run(1_000);
  expect(heard(a, now)).toEqual(['lost1 10']);
});

test('messages sent in the last handler of a stopping node are delivered', () => {
  const { simulation, a, b } = pair();
  const { now } = simulation;
  a.call((_, env) => {
    env.sendReliably(b.self, { text: 'goodbye' }, 1);
    env.stop('leaving');
  });
  simulation.run(1_000);
  expect(heard(b, now)).toEqual(['goodbye 30']);
  expect(a.isUp).toBe(false);
});

test('a faulty TCP port drops, refuses, or accepts and closes', () => {
  const results = (['drops', 'rejects', 'accepts-and-closes'] as const).map((is) => {
    const { simulation, a, b } = pair();
    simulation.apply({ type: 'tcp-port', node: 'b', is });
    const { now } = simulation;
    sendReliably(a, b.self, 'x', 1);
    simulation.run(10_000);
    simulation.apply({ type: 'tcp-port', node: 'b', is: 'sound' });
    sendReliably(a, b.self, 'y', 2);
    simulation.run(100);
    expect(b.protocol.texts('receive')).toEqual(['y']);
    return heard(a, now);
  });
  expect(results).toEqual([['lost1 5000'], ['refused1 20'], ['lost1 20']]);
});

test('a faulty TCP port breaks accepted connections, but not those that its node dials', () => {
  const results = (['drops', 'rejects', 'accepts-and-closes'] as const).map((is) => {
    const { simulation, a, b } = pair();
    sendReliably(a, b.self, 'x', 1);
    simulation.run(100);
    simulation.apply({ type: 'tcp-port', node: 'b', is });
    simulation.run(100);
    const { now } = simulation;
    sendReliably(a, b.self, 'y', 2);
    simulation.run(30_000);
    sendReliably(b, a.self, 'z', 3);
    simulation.run(100);
    expect(a.protocol.texts('receive')).toEqual(['z']);
    return heard(a, now)[0];
  });
  expect(results).toEqual(['lost2 20010', 'refused2 40', 'lost2 20']);
});

test('a connection closes after 20 s without use', () => {
  const { simulation, a, b } = pair();
  const say = (): void => sendReliably(a, b.self, 'x', 1);
  say();
  simulation.run(19_000);
  say();
  simulation.run(19_000);
  say();
  expect(simulation.counters.dials).toBe(1);
  simulation.run(21_000);
  say();
  simulation.run(1_000);
  expect(simulation.counters.dials).toBe(2);
  expect(b.protocol.texts('receive')).toHaveLength(4);
});

test('a node of another cluster refuses the stream, and both report it', () => {
  const simulation = new Simulation({ design: scriptedDesign, seed: 1, network: NETWORK });
  const a = simulation.add('a', {}, { cluster: 'ours' });
  const b = simulation.add('b', {}, { cluster: 'theirs' });
  const rejected: string[] = [];
  simulation.on((host, event) => {
    if (typeof event === 'object' && event.type === 'rejected') rejected.push(host.name);
  });
  const { now } = simulation;
  sendReliably(a, simulation.book.peer(b.address, ANYONE), 'x', 1);
  simulation.run(1_000);
  expect(heard(a, now)).toEqual(['lost1 40']);
  expect(b.protocol.texts('receive')).toEqual([]);
  expect(rejected).toEqual(['b', 'a']);
});

test('a message above 64 kB throws an error', () => {
  const { a, b } = pair();
  const large = { text: '', padding: 64 * 1024 - 1 };
  expect(() => a.call((_, env) => env.sendReliably(b.self, large, 1))).toThrow(
    withCode('MESSAGE_TOO_LARGE'),
  );
});

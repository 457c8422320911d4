import { expect, test } from 'vitest';
import type { ProbeFailure } from '../members/accusation.ts';
import type { SendFailure } from '../../core/index.ts';
import { IsolatedNode, timersSet } from '../../../test/support/isolated-node.ts';
import type { HearsayConfig } from '../contract/config.ts';

const OTHERS = ['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'] as const;

interface Failing {
  readonly world: IsolatedNode;
  readonly seq: number;
  /** Time at which the ping was sent. */
  readonly atMs: number;
}

/** A member `x` of ten has not replied to its ping for half a period. */
function failing(config: Partial<HearsayConfig> = {}, helpers = OTHERS): Failing {
  const world = new IsolatedNode(config).startAmong('x', ...helpers);
  world.responsive.delete('x');
  const ping = world.untilPinged('x');
  world.clearEffects();
  world.runTo(ping.atMs + 500);
  return { world, seq: ping.message.seq, atMs: ping.atMs };
}

/** The stream ping to x fails. */
function ownMeets({ world, seq }: Failing, why: SendFailure): void {
  world.failSend(world.route('x'), seq + 1, why); // The sequence number of the stream ping.
}

/** A helper, by default the first, sends a nack with this result. */
function helperMeets({ world, seq }: Failing, met: ProbeFailure, number = 0): string {
  const to = world.sentOf('ping-request')[number]!.to;
  const name = OTHERS.find((one) => world.route(one) === to)!;
  world.receive(name, { type: 'nack', seq, failure: met, updates: [] });
  return name;
}

test('one member is pinged each period, and each member once per pass', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd', 'e', 'f');
  world.run(11_000);
  const pings = world.sentOf('ping').slice(0, 10);
  expect(new Set(pings.slice(0, 5).map(({ to }) => to)).size).toBe(5);
  expect(new Set(pings.slice(5).map(({ to }) => to)).size).toBe(5);
  for (let i = 1; i < pings.length; i++) {
    expect(pings[i]!.atMs - pings[i - 1]!.atMs).toBeCloseTo(1000, 6);
  }
  expect(pings[0]!.atMs).toBeLessThan(1000);
  expect(world.events).toEqual([]);
});

test('suspected members are probed; dead ones and this node are not', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.gossip('b', world.update('d', 'dead'), world.suspicion('c', ['b']));
  world.run(6000);
  expect(
    world.sentOf('ping').every(({ to }) => [world.route('b'), world.route('c')].includes(to)),
  ).toBe(true);
  expect(world.sentOf('ping', 'c').length).toBeGreaterThanOrEqual(2);
});

test('an ack in time completes the probe', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd');
  world.run(5000);
  expect([world.sentOf('ping-request').length, world.sentOf('probe').length]).toEqual([0, 0]);
  expect(world.node.health).toBe(0);
});

test('after 500 ms without an ack, helpers are asked, and 100 ms later TCP is tried', () => {
  const { world, seq, atMs } = failing();
  const requests = world.sentOf('ping-request');
  expect(requests).toHaveLength(3);
  expect(new Set(requests.map(({ to }) => to)).size).toBe(3);
  for (const { to, message, atMs: askedMs } of requests) {
    expect(to).not.toBe(world.route('x'));
    expect(message).toMatchObject({ seq, target: world.route('x') });
    expect(askedMs).toBeCloseTo(atMs + 500, 6);
  }
  expect(world.sentOf('probe', 'x')).toEqual([]);
  world.run(100);
  expect(world.sentOf('probe', 'x').map(({ message, token }) => [message.seq, token])).toEqual([
    [seq + 1, seq + 1],
  ]);
});

test('an early ack through a helper avoids the stream', () => {
  const { world, seq } = failing();
  world.run(50);
  world.receive('b', { type: 'ack', seq, updates: [] });
  world.run(400);
  expect(world.sentOf('probe', 'x')).toEqual([]);
});

test.each([
  ['the member itself, late', 'x'],
  ['a helper', 'b'],
])('an ack from %s completes the probe', (_who, from) => {
  const { world, seq } = failing();
  world.receive(from, { type: 'ack', seq, updates: [] });
  world.run(1000);
  expect(world.status('x')).toBe('alive');
  expect(world.eventsOf('member-suspected')).toEqual([]);
});

test('without an ack until the end of the period, the member is suspected', () => {
  const { world, atMs } = failing();
  world.runTo(atMs + 999);
  expect(world.status('x')).toBe('alive');
  world.runTo(atMs + 1000.001);
  expect(world.status('x')).toBe('suspect');
  const [event] = world.eventsOf('member-suspected');
  expect(event).toMatchObject({
    member: { name: 'x', status: 'suspect' },
    accusers: [{ by: 'self', met: 'silence' }],
    again: false,
    path: { stream: 'open', rttMs: undefined, health: 3 },
  });
  expect(event?.path?.tookMs).toBeCloseTo(1000, 3);
  expect(event?.path?.helpers.map(({ met }) => met)).toEqual([undefined, undefined, undefined]);
  world.run(200);
  expect(world.updatesSent('x')[0]).toMatchObject({ status: 'suspect' });
});

test('a suspicion contains the result of each helper and of the stream', () => {
  const probe = failing();
  const name = helperMeets(probe, 'silence');
  ownMeets(probe, 'lost');
  probe.world.run(600);
  const path = probe.world.eventsOf('member-suspected')[0]?.path;
  expect(path?.stream).toBe('silence');
  expect(path?.helpers[0]).toEqual({ name, met: 'silence', tookMs: 0 });
});

// Local health.

test('silent helpers raise the health score, so period and timeout grow', () => {
  const { world, atMs } = failing({ quality: false }); // Without the pings of a roll call.
  world.responsive.clear();
  world.runTo(atMs + 1001);
  expect(world.node.health).toBe(3);
  expect(timersSet(world, 'ProbePeriod').at(-1)).toBe(4000);
  world.clearEffects();
  world.runTo(atMs + 1000 + 4001); // The next ping has four times the timeout.
  // The short ones belong to the ring walk.
  expect(timersSet(world, 'PingTimeout').filter((ms) => ms !== 500)).toHaveLength(1);
  expect(world.node.health).toBeGreaterThan(3);
  const ping = world.sentOf('ping').at(-1);
  expect(timersSet(world, 'PingTimeout').at(-1)).toBe(500 * (world.node.health + 1));
  expect(ping?.atMs).toBeCloseTo(atMs + 5000, 3);
});

test('nacks from helpers keep the health score low', () => {
  const probe = failing();
  for (const number of [0, 1, 2]) helperMeets(probe, 'silence', number);
  probe.world.runTo(probe.atMs + 1001);
  expect(probe.world.status('x')).toBe('suspect');
  expect(probe.world.node.health).toBe(0);
});

test('each silent helper raises the score by one, each completed probe lowers it by one', () => {
  const probe = failing();
  helperMeets(probe, 'silence');
  probe.world.runTo(probe.atMs + 1000.5); // The next member replies after a millisecond.
  expect(probe.world.node.health).toBe(2);
  probe.world.responsive.add('x');
  probe.world.run(20_000);
  expect(probe.world.node.health).toBe(0);
});

test('with nacks off, a failed probe raises the score by one', () => {
  const { world, atMs } = failing({ nacks: false });
  world.runTo(atMs + 1000.5);
  expect(world.node.health).toBe(1);
});

test('without helpers, a failed probe raises the score by one', () => {
  const { world, atMs } = failing({}, [] as unknown as typeof OTHERS);
  expect(world.sentOf('ping-request')).toEqual([]);
  world.runTo(atMs + 1001);
  expect(world.node.health).toBe(1);
});

test('with localHealth off, the period stays constant', () => {
  const { world, atMs } = failing({ localHealth: false });
  world.runTo(atMs + 1001);
  expect(world.node.health).toBe(0);
  expect(timersSet(world, 'ProbePeriod').at(-1)).toBe(1000);
});

test('the score ends at 8, the period at nine times its length', () => {
  const world = new IsolatedNode().startAmong('x', ...OTHERS);
  world.responsive.clear();
  world.run(100_000);
  expect(world.node.health).toBe(8);
  expect(timersSet(world, 'ProbePeriod').at(-1)).toBe(9000);
});

// Refused connections.

test('refused by this node and a helper: suspected after 150 ms, with both as accusers', () => {
  const probe = failing();
  const { world, atMs } = probe;
  world.runTo(atMs + 510);
  ownMeets(probe, 'refused');
  world.runTo(atMs + 520);
  const name = helperMeets(probe, 'refused');
  world.runTo(atMs + 520 + 149);
  expect(world.status('x')).toBe('alive');
  world.runTo(atMs + 520 + 151);
  expect(world.status('x')).toBe('suspect');
  const [event] = world.eventsOf('member-suspected');
  expect(event?.accusers).toEqual(
    [
      { by: 'self', met: 'refused' },
      { by: name, met: 'refused' },
    ].toSorted((a, b) => (a.by < b.by ? -1 : 1)),
  );
  expect(event?.path).toMatchObject({ stream: 'refused' });
});

test('the order of the two refusals does not matter', () => {
  const probe = failing();
  helperMeets(probe, 'refused');
  probe.world.runTo(probe.atMs + 600);
  ownMeets(probe, 'refused');
  probe.world.runTo(probe.atMs + 749);
  expect(probe.world.status('x')).toBe('alive');
  probe.world.runTo(probe.atMs + 751);
  expect(probe.world.status('x')).toBe('suspect');
});

test('an ack within the 150 ms prevents the suspicion', () => {
  const probe = failing();
  ownMeets(probe, 'refused');
  helperMeets(probe, 'refused');
  probe.world.run(100);
  probe.world.receive('c', { type: 'ack', seq: probe.seq, updates: [] });
  probe.world.run(1000);
  expect(probe.world.status('x')).toBe('alive');
});

test('a single refusal waits for the end of the period', () => {
  const probe = failing();
  ownMeets(probe, 'refused');
  probe.world.runTo(probe.atMs + 999);
  expect(probe.world.status('x')).toBe('alive');
  probe.world.runTo(probe.atMs + 1001);
  const [event] = probe.world.eventsOf('member-suspected');
  expect(event?.accusers).toEqual([{ by: 'self', met: 'refused' }]);
});

test('later nacks with refusals add accusers', () => {
  const probe = failing();
  ownMeets(probe, 'refused');
  const names = [0, 1, 2].map((number) => helperMeets(probe, 'refused', number));
  probe.world.run(151);
  const [event] = probe.world.eventsOf('member-suspected');
  expect(event?.accusers.map(({ by }) => by)).toEqual(['self', ...names].toSorted());
  // Three conclusive accusers: Min / 8 = 500 ms, for up to ten members.
  probe.world.run(498);
  expect(probe.world.status('x')).toBe('suspect');
  probe.world.run(2);
  expect(probe.world.status('x')).toBe('dead');
});

test.each(['no', 'unknown'] as const)(
  'with streams %s, a refusal counts as a timeout',
  (streams) => {
    const world = new IsolatedNode().startAmong(...OTHERS);
    world.gossip('b', world.update('x', 'alive', { streams }));
    const ping = world.untilPinged('x');
    const probe = { world, seq: ping.message.seq, atMs: ping.atMs };
    world.runTo(ping.atMs + 500);
    ownMeets(probe, 'refused');
    for (const number of [0, 1, 2]) helperMeets(probe, 'refused', number);
    world.runTo(ping.atMs + 999);
    expect(world.status('x')).toBe('alive');
    world.runTo(ping.atMs + 1001);
    const [event] = world.eventsOf('member-suspected');
    expect(event?.accusers).toEqual([{ by: 'self', met: 'silence' }]);
  },
);

test('with refusal off, refusals count as timeouts', () => {
  const probe = failing({ refusal: false });
  ownMeets(probe, 'refused');
  helperMeets(probe, 'refused');
  probe.world.runTo(probe.atMs + 999);
  expect(probe.world.status('x')).toBe('alive');
  probe.world.runTo(probe.atMs + 1001);
  const [event] = probe.world.eventsOf('member-suspected');
  expect(event?.accusers).toEqual([{ by: 'self', met: 'silence' }]);
});

test('without helpers, the refusal of this node is enough', () => {
  const probe = failing({}, [] as unknown as typeof OTHERS);
  ownMeets(probe, 'refused');
  probe.world.run(149);
  expect(probe.world.status('x')).toBe('alive');
  probe.world.run(2);
  expect(probe.world.status('x')).toBe('suspect');
});

test('if another instance replies, helpers are asked at once', () => {
  const world = new IsolatedNode().startAmong(...OTHERS);
  world.gossip('b', world.update('x', 'alive', { streams: 'no' }));
  const ping = world.untilPinged('x');
  const probe = { world, seq: ping.message.seq, atMs: ping.atMs };
  world.runTo(ping.atMs + 20);
  world.failSend(world.route('x'), 0, 'gone');
  expect(world.sentOf('ping-request')).toHaveLength(3); // Half a second early.
  helperMeets(probe, 'gone');
  world.run(151);
  expect(world.status('x')).toBe('suspect');
  const met = world.eventsOf('member-suspected')[0]?.accusers.map((accuser) => accuser.met);
  expect(met).toEqual(['gone', 'gone']);
});

test('a packet to another instance says nothing about other members', () => {
  const { world } = failing();
  world.failSend(world.route('b'), 0, 'gone');
  world.run(200);
  expect(world.status('b')).toBe('alive');
  expect(world.status('x')).toBe('alive');
});

test('a local failure causes no early suspicion', () => {
  const probe = failing();
  ownMeets(probe, 'local');
  helperMeets(probe, 'refused');
  probe.world.runTo(probe.atMs + 999);
  expect(probe.world.status('x')).toBe('alive');
  probe.world.runTo(probe.atMs + 1001);
  expect(probe.world.eventsOf('member-suspected')[0]?.path?.stream).toBe('open');
});

test('with streamProbe off, neither the node nor its helpers open a stream', () => {
  const { world } = failing({ streamProbe: false });
  expect(world.sentOf('ping-request')).toHaveLength(3);
  world.receive('b', { type: 'ping-request', seq: 9, target: world.route('x'), updates: [] });
  world.run(2000);
  expect(world.sentOf('probe')).toEqual([]);
});

test('a new probe starts without the results of the previous one', () => {
  const probe = failing();
  probe.world.runTo(probe.atMs + 1100);
  const before = probe.world.eventsOf('member-suspected').length;
  ownMeets(probe, 'refused');
  probe.world.receive('b', { type: 'nack', seq: probe.seq, failure: 'refused', updates: [] });
  probe.world.run(300);
  expect(probe.world.eventsOf('member-suspected')).toHaveLength(before);
});

test('a nack from a node that was not asked is ignored', () => {
  const probe = failing();
  ownMeets(probe, 'refused');
  const asked = probe.world.sentOf('ping-request').map(({ to }) => to);
  const stranger = OTHERS.find((name) => !asked.includes(probe.world.route(name)))!;
  probe.world.receive(stranger, { type: 'nack', seq: probe.seq, failure: 'refused', updates: [] });
  probe.world.run(300);
  expect(probe.world.status('x')).toBe('alive');
});

// Indirect pings for others.

/** b asks this node to ping x. */
function helping(config: Partial<HearsayConfig> = {}): { world: IsolatedNode; seq: number } {
  const world = new IsolatedNode({ probeIntervalMs: 60_000, ...config }).startAmong('b', 'x');
  world.responsive.clear();
  world.receive('b', { type: 'ping-request', seq: 77, target: world.route('x'), updates: [] });
  const seq = world.sentOf('ping', 'x')[0]!.message.seq;
  return { world, seq };
}

test('a helper pings with its own sequence number and forwards the ack', () => {
  const { world, seq } = helping();
  expect(seq).not.toBe(77);
  world.receive('x', { type: 'ack', seq, updates: [] });
  expect(world.sentOf('ack', 'b').map(({ message }) => message)).toEqual([
    { type: 'ack', seq: 77, updates: [] },
  ]);
  world.receive('x', { type: 'ack', seq, updates: [] });
  world.run(2000);
  expect(world.sentOf('ack')).toHaveLength(1);
  expect([world.sentOf('nack').length, world.sentOf('probe').length]).toEqual([0, 0]);
});

test('a helper opens a stream, and sends a nack after 80 % of the timeout', () => {
  const { world, seq } = helping();
  world.run(101);
  expect(world.sentOf('probe', 'x').map(({ message }) => message.seq)).toEqual([seq]);
  world.run(298);
  expect(world.sentOf('nack')).toEqual([]);
  world.run(2);
  expect(world.sentOf('nack', 'b').map(({ message }) => message)).toEqual([
    { type: 'nack', seq: 77, failure: 'silence', updates: [] },
  ]);
});

test('a late ack is forwarded after the nack', () => {
  const { world, seq } = helping({ probeIntervalMs: 1000 });
  world.run(600);
  world.receive('x', { type: 'ack', seq, updates: [] });
  expect(world.sentOf('ack', 'b')).toHaveLength(1);
});

test.each(['refused', 'gone'] as const)(
  'a helper reports the result of its stream at once: %s',
  (why) => {
    const { world, seq } = helping();
    world.run(101);
    world.failSend(world.route('x'), seq, why);
    expect(world.sentOf('nack', 'b').map(({ message }) => message.failure)).toEqual([why]);
  },
);

test('with nacks off, a helper reports refusals, but no timeouts', () => {
  const { world, seq } = helping({ nacks: false });
  world.run(450);
  expect(world.sentOf('nack')).toEqual([]);
  world.failSend(world.route('x'), seq, 'refused');
  expect(world.sentOf('nack')).toHaveLength(1);
});

test('an indirect ping is removed after a period, and its routes are released', () => {
  const { world, seq } = helping({ probeIntervalMs: 1000 });
  const before = ['b', 'x'].map((name) => world.keeps(world.route(name)));
  world.run(1001);
  expect(['b', 'x'].map((name) => world.keeps(world.route(name)))).toEqual(
    before.map((count) => count - 1),
  );
  world.receive('x', { type: 'ack', seq, updates: [] });
  expect(world.sentOf('ack', 'b')).toEqual([]);
});

test('with a full address book, a helper ignores requests', () => {
  const world = new IsolatedNode({ probeIntervalMs: 60_000 }).startAmong('b', 'x');
  world.env.keeps = false;
  world.receive('b', { type: 'ping-request', seq: 77, target: world.route('x'), updates: [] });
  expect(world.sentOf('ping')).toEqual([]);
});

// The option pauseGuard.

test('a node that was paused does not finish its probe', () => {
  const { world } = failing();
  world.stall(1200);
  expect(world.status('x')).toBe('alive');
  expect(world.eventsOf('member-suspected')).toEqual([]);
  expect(world.node.health).toBe(0);
});

test('with pauseGuard off, it does', () => {
  const { world } = failing({ pauseGuard: false });
  world.stall(1200);
  expect(world.status('x')).toBe('suspect');
});

test('a node that is only a little late finishes its probe', () => {
  const { world } = failing();
  world.stall(900); // The end of the period was due after 500 ms.
  expect(world.status('x')).toBe('suspect');
});

// Members that only TCP reaches.

/** x is reached only by TCP; it is pinged, and its port refuses. */
function streamedOne() {
  const world = new IsolatedNode().startAmong('b', 'c', 'd');
  const peer = world.book.peer('tcp://10.0.9.9:7946', '00000000000000ff');
  world.gossip('b', world.update('x', 'alive', { peer }));
  world.clearEffects();
  const pings = () => world.sentOf('ping').filter(({ to }) => to === peer);
  while (pings().length === 0) world.run(1);
  return { world, peer, atMs: pings()[0]!.atMs };
}

test('a member reached only by TCP must refuse twice, 500 ms apart', () => {
  const { world, peer, atMs } = streamedOne();
  world.failSend(peer, 0, 'refused');
  world.runTo(atMs + 490);
  expect(world.sentOf('probe')).toEqual([]);
  world.runTo(atMs + 510);
  const [probe] = world.sentOf('probe').filter(({ to }) => to === peer);
  world.failSend(peer, probe!.token, 'refused');
  world.runTo(atMs + 1001);
  expect(world.eventsOf('member-suspected')).toMatchObject([
    { member: { name: 'x' }, accusers: [{ by: 'self', met: 'refused' }] },
  ]);
});

test('one refusal by such a member counts as a timeout', () => {
  const { world, peer, atMs } = streamedOne();
  world.failSend(peer, 0, 'refused');
  world.runTo(atMs + 1001);
  expect(world.eventsOf('member-suspected')).toMatchObject([
    { member: { name: 'x' }, accusers: [{ by: 'self', met: 'silence' }] },
  ]);
});

test('a helper reports a timeout for such a member', () => {
  const { world, peer } = streamedOne();
  world.clearEffects();
  world.receive('b', { type: 'ping-request', seq: 9, target: peer, updates: [] });
  world.failSend(peer, 0, 'refused');
  world.run(110);
  const [probe] = world.sentOf('probe').filter(({ to }) => to === peer);
  world.failSend(peer, probe!.token, 'refused');
  world.run(400);
  expect(world.sentOf('nack', 'b').map(({ message }) => message.failure)).toEqual(['silence']);
});

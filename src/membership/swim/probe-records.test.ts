import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { ProbeRecords } from './probe-records.ts';

/** A node that records its probes, among ten; `x` does not reply by itself. */
function watched() {
  const world = new IsolatedNode({}).startAmong('x', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i');
  world.node.enableProbeRecords();
  world.responsive.delete('x');
  const ping = world.untilPinged('x');
  return { world, seq: ping.message.seq, atMs: ping.atMs };
}

test('round trips are smoothed by one eighth', () => {
  const records = new ProbeRecords();
  records.add(1, 7, { at: 1, path: 'direct', tookMs: 8 });
  expect(records.get(1, 7)).toEqual({ at: 1, path: 'direct', tookMs: 8, rttLastMs: 8, rttMs: 8 });
  records.add(1, 7, { at: 2, path: 'direct', tookMs: 16 });
  expect(records.get(1, 7)).toMatchObject({ rttLastMs: 16, rttMs: 9 });
  // An ack by another path keeps the known round trip.
  records.add(1, 7, { at: 3, path: 'indirect', via: 'b', tookMs: 600 });
  expect(records.get(1, 7)).toEqual({
    at: 3,
    path: 'indirect',
    via: 'b',
    tookMs: 600,
    rttLastMs: 16,
    rttMs: 9,
  });
  records.add(1, 7, { at: 4, path: 'stream', tookMs: 700 });
  expect(records.roundTrips).toMatchObject({ count: 2, sumMs: 24 });
  expect(records.get(1, 7)?.via).toBeUndefined();
});

test('the record of the member probed longest ago is dropped first', () => {
  const records = new ProbeRecords();
  for (let slot = 1; slot <= 4097; slot++) {
    records.add(1, 7, { at: 0, path: 'silence', tookMs: 1 });
    records.add(slot, 7, { at: 0, path: 'silence', tookMs: 1 });
  }
  expect([1, 2, 3, 4097].map((slot) => records.get(slot, 7) !== undefined)).toEqual([
    true,
    false,
    true,
    true,
  ]);
});

test('a new instance replaces the record of the previous one', () => {
  const records = new ProbeRecords();
  records.add(1, 7, { at: 1, path: 'direct', tookMs: 8 });
  expect(records.get(1, 8)).toBeUndefined();
  records.add(1, 8, { at: 2, path: 'direct', tookMs: 16 });
  expect(records.get(1, 8)?.rttMs).toBe(16);
  expect(records.get(1, 7)).toBeUndefined();
});

test('nothing is recorded unless records are enabled', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.run(5000);
  expect(world.node.lastProbeOf('b')).toBeUndefined();
  world.node.enableProbeRecords();
  world.run(5000);
  expect(world.node.lastProbeOf('b')).toMatchObject({ path: 'direct', rttMs: expect.any(Number) });
  expect(world.node.lastProbeOf('nobody')).toBeUndefined();
});

test('acks are counted by their path', () => {
  const direct = watched();
  direct.world.runTo(direct.atMs + 40);
  direct.world.receive('x', { type: 'ack', seq: direct.seq, updates: [] });
  expect(direct.world.node.lastProbeOf('x')).toMatchObject({ path: 'direct' });
  expect(direct.world.node.lastProbeOf('x')?.rttMs).toBeCloseTo(40, 3);

  const late = watched();
  late.world.runTo(late.atMs + 700);
  late.world.receive('x', { type: 'ack', seq: late.seq, updates: [] });
  expect(late.world.node.lastProbeOf('x')?.rttMs).toBeCloseTo(700, 3);
  expect(late.world.node.counts.probes.stream).toEqual({ sent: 1, answered: 0 });

  const helped = watched();
  helped.world.runTo(helped.atMs + 550);
  const { to } = helped.world.sentOf('ping-request')[0]!;
  const helper = [...'bcdefghi'].find((name) => helped.world.route(name) === to)!;
  helped.world.receive(helper, { type: 'ack', seq: helped.seq, updates: [] });
  expect(helped.world.node.lastProbeOf('x')).toMatchObject({ path: 'indirect', via: helper });
  expect(helped.world.node.lastProbeOf('x')?.rttMs).toBeUndefined();
  expect(helped.world.node.counts.probes.indirect).toEqual({ sent: 3, answered: 1 });

  const streamed = watched();
  streamed.world.runTo(streamed.atMs + 700);
  const probe = streamed.world.sentOf('probe', 'x')[0]!;
  streamed.world.receive('x', { type: 'ack', seq: probe.message.seq, updates: [] });
  expect(streamed.world.node.lastProbeOf('x')).toMatchObject({ path: 'stream' });
  expect(streamed.world.node.counts.probes.stream).toEqual({ sent: 1, answered: 1 });
  streamed.world.run(2000);
  expect(streamed.world.eventsOf('member-suspected')).toEqual([]);
});

test('a failed probe is recorded, and its suspicion contains the usual round trip', () => {
  const { world, seq, atMs } = watched();
  world.runTo(atMs + 20);
  world.receive('x', { type: 'ack', seq, updates: [] });
  world.clearEffects();
  const again = world.untilPinged('x');
  world.runTo(again.atMs + 600);
  world.failSend(world.route('x'), again.message.seq + 1, 'refused');
  world.runTo(again.atMs + 1001);
  const [event] = world.eventsOf('member-suspected');
  expect(event?.path).toMatchObject({ stream: 'refused', health: expect.any(Number) });
  expect(event?.path?.rttMs).toBeCloseTo(20, 3);
  expect(world.node.lastProbeOf('x')).toMatchObject({ path: 'refused' });
  expect(world.node.counts).toMatchObject({
    probes: { failed: { silence: 0, refused: 1, gone: 0 } },
    suspicions: { raised: 1, heard: 0 },
  });
});

test('a second ping saves a member whose stream is late, and has its own round trip', () => {
  const { world, atMs } = watched();
  world.clearEffects();
  world.runTo(atMs + 607);
  const [second] = world.sentOf('ping', 'x');
  world.receive('x', { type: 'ack', seq: second!.message.seq, updates: [] });
  world.runTo(atMs + 1001);
  expect(world.node.member('x')?.status).toBe('alive');
  expect(world.node.lastProbeOf('x')).toMatchObject({ path: 'direct', rttMs: expect.closeTo(7) });
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ReceiveWindow, HELD_MS_MAX, SendWindow, type PacketAck } from './send-window.ts';

/** Simulates a link that loses packets and acknowledgements, in steps of 10 ms. */
function run(losses: readonly boolean[], contents: number): number[] {
  const flow = new SendWindow<number>(1, 0);
  const arrivals = new ReceiveWindow();
  const got: number[] = [];
  const waiting = Array.from({ length: contents }, (_, i) => i);
  let acks: { readonly atMs: number; readonly ack: PacketAck }[] = [];
  let draw = 0;
  const isLost = (): boolean => losses[draw++ % losses.length] === true && draw < 60;
  for (let now = 0; now < 200_000; now += 10) {
    for (const { ack } of acks.filter(({ atMs }) => atMs <= now)) {
      waiting.unshift(...flow.handleAck(now, ack).lost);
    }
    acks = acks.filter(({ atMs }) => atMs > now);
    waiting.unshift(...flow.takeTimedOut(now));
    if (waiting.length === 0 && flow.inFlight === 0) return got;
    while (flow.hasRoom && waiting.length > 0) {
      const content = waiting.shift()!;
      const number = flow.addSent(now, content);
      if (isLost() || !arrivals.record(number)) continue;
      got.push(content);
      const { last, missing } = arrivals;
      if (!isLost()) acks.push({ atMs: now + 40, ack: { last, missing, heldMs: 0 } });
    }
  }
  throw new Error('never settled');
}

test('everything arrives in the end, whatever is lost', async () => {
  const losses = fc.array(fc.boolean(), { minLength: 1, maxLength: 40 });
  await fc.assert(
    fc.property(losses, fc.integer({ min: 1, max: 200 }), (lost, contents) => {
      expect(new Set(run(lost, contents)).size).toBe(contents);
    }),
    { numRuns: 100, seed: 1 },
  );
});

test('without loss nothing is retransmitted', () => {
  expect(run([false], 500)).toEqual(Array.from({ length: 500 }, (_, i) => i));
});

test('a packet is lost when three later ones have arrived and a round trip is over', () => {
  const flow = new SendWindow<string>(1, 0);
  for (const content of ['a', 'b', 'c', 'd']) flow.addSent(0, content);
  flow.rtt.addSample(40);
  expect(flow.handleAck(40, { last: 3, missing: 0b10, heldMs: 0 })).toEqual({
    arrived: ['b', 'c'],
    lost: [],
  });
  expect(flow.handleAck(46, { last: 4, missing: 0b100, heldMs: 0 })).toEqual({
    arrived: ['d'],
    lost: ['a'],
  });
});

test('the window grows with acknowledgements and shrinks once for each loss', () => {
  const flow = new SendWindow<number>(1, 0);
  while (flow.hasRoom) flow.addSent(0, 0);
  const first = flow.inFlight;
  flow.handleAck(10, { last: first, missing: 0, heldMs: 0 });
  while (flow.hasRoom) flow.addSent(10, 0);
  const second = flow.inFlight;
  expect(second).toBe(2 * first);
  expect(flow.takeTimedOut(10_000)).toHaveLength(second);
  while (flow.hasRoom) flow.addSent(10_000, 0);
  expect(flow.inFlight).toBe(Math.ceil(second * 0.7));
});

test('a late acknowledgement raises the timeout and restores the window', () => {
  const flow = new SendWindow<number>(1, 0);
  flow.rtt.addSample(10);
  while (flow.hasRoom) flow.addSent(0, 0);
  const { inFlight } = flow;
  expect(flow.takeTimedOut(100)).toHaveLength(inFlight);
  flow.handleAck(400, { last: inFlight, missing: 0, heldMs: 0 });
  expect(flow.rtt.timeoutMs).toBeGreaterThan(400);
  while (flow.hasRoom) flow.addSent(400, 0);
  expect(flow.inFlight).toBe(inFlight);
});

test('a repeated acknowledgement after an idle time is no sample of the round trip', () => {
  const flow = new SendWindow<number>(1, 0);
  flow.rtt.addSample(10);
  flow.addSent(0, 0);
  expect(flow.takeTimedOut(100)).toHaveLength(1);
  flow.handleAck(30_000, { last: 1, missing: 0, heldMs: HELD_MS_MAX });
  expect(flow.rtt.timeoutMs).toBeLessThan(100);
});

test('an acknowledgement of a packet that was never sent changes nothing', () => {
  const flow = new SendWindow<string>(10, 0);
  flow.addSent(0, 'a');
  expect(flow.handleAck(5, { last: 5, missing: 0, heldMs: 0 }).arrived).toEqual([]);
  expect(flow.inFlight).toBe(1);
  flow.handleAck(500, { last: 2 ** 50, missing: 0, heldMs: 0 });
  expect(flow.inFlight).toBe(1);
});

test('the receive window reports which of the last 32 packets are missing', () => {
  const arrivals = new ReceiveWindow();
  expect([7, 8, 8, 11].map((number) => arrivals.record(number))).toEqual([true, true, false, true]);
  expect([arrivals.last, arrivals.missing & 0xff]).toEqual([11, 0b11110011]);
  expect(arrivals.record(10)).toBe(true);
  expect(arrivals.missing & 0xff).toBe(0b11110010);
  expect(arrivals.record(60)).toBe(true);
  expect(arrivals.missing).toBe(0xffffffff);
  expect(arrivals.record(9)).toBe(false); // Too old to tell.
});

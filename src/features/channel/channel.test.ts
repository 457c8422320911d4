import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Channel, WINDOW_BYTES } from './channel.ts';
import type { Batch } from './messages.ts';
import { ACK_MS, SLOW_ACK_MS } from './way.ts';

const newChannel = () =>
  new Channel(
    { messages: 7, queuedBytes: 0, waitingBytes: 0 },
    (one) => one?.type === 'reply',
    (one) => one?.type === 'slow',
  );
const steps = fc.array(
  fc.tuple(
    fc.constantFrom('enqueue', 'send', 'deliver', 'duplicate', 'drop', 'wait'),
    fc.nat(1),
    fc.nat(9),
  ),
  { minLength: 40, maxLength: 200 },
);

test('messages arrive once and in order, if batches are lost, repeated or reordered', async () => {
  await fc.assert(
    fc.property(steps, (list) => {
      const sides = [0, 1].map(() => ({
        channel: newChannel(),
        inbox: [] as Batch[],
        sent: [] as string[],
        received: [] as unknown[],
      }));
      let now = 0;
      const run = (step: string, side: number, n: number) => {
        const { channel, inbox, sent, received } = sides[side]!;
        if (step === 'wait') {
          channel.handleCheck((now += 200));
          if (channel.silentMs(now) > 0) channel.requestAck();
        } else if (step === 'send') {
          if (channel.hasMessages || channel.isAckDue)
            sides[1 - side]!.inbox.push(channel.next(now, 60_000));
        } else if (step === 'enqueue') {
          sent.push(`${sent.length}`);
          channel.enqueue({ type: sent.at(-1)! }, n * n * 700, now, 600_000);
        } else {
          const batch = inbox[n % inbox.length];
          if (step !== 'duplicate') inbox.splice(n % inbox.length, 1);
          for (const message of batch && step !== 'drop' ? channel.receive(batch, now) : [])
            received.push(message?.type);
        }
      };
      for (const step of list) run(...step);
      for (let i = 0; i < 600; i++)
        for (const step of ['wait', 'send', 'deliver', 'deliver']) run(step, i % 2, 0);
      expect(sides.map(({ received }) => received)).toEqual(
        sides.map(({ sent }) => sent).reverse(),
      );
      expect(sides.map(({ channel }) => channel.isIdle)).toEqual([true, true]);
    }),
  );
});

test('a receiver that acknowledges nothing gets one window', () => {
  const channel = newChannel();
  for (let i = 0; i < 100; i++) channel.enqueue({ type: 'large' }, 50_000, 0, 1000);
  let batches = 0;
  for (; channel.hasMessages; batches++) channel.next(0, 60_000);
  expect(batches).toBe(Math.ceil(WINDOW_BYTES / 50_064));
});

test('a message leaves with the time that remains', () => {
  const channel = newChannel();
  channel.enqueue({ type: 'call', remainingMs: 1000 }, 10, 0, 1000);
  expect(channel.next(700, 60_000).messages).toEqual([{ type: 'call', remainingMs: 300 }]);
});

test('the wait of a batch is known without equal clocks, also after one has jumped', () => {
  const [a, b] = [newChannel(), newChannel()];
  const pass = (from: Channel, sentMs: number, to: Channel, now: number) => {
    from.enqueue({ type: 'call' }, 10, sentMs, Infinity);
    const batch = from.next(sentMs, 60_000);
    to.receive(batch, now);
    return to.waitedMs(batch, now);
  };
  expect(pass(a, 100, b, 50_105)).toBe(0);
  expect(pass(a, 200, b, 53_205)).toBe(2999);
  // The clock of `a` has stood still for a minute.
  pass(b, 113_300, a, 3305);
  pass(a, 3310, b, 113_315);
  expect(pass(a, 3400, b, 113_405)).toBeLessThan(15);
});

/** `a` has sent a request, and `b` has replied. */
function replied() {
  const [a, b] = [newChannel(), newChannel()];
  a.enqueue({ type: 'request' }, 10, 0, 9000);
  b.receive(a.next(0, 60_000), 0);
  b.enqueue({ type: 'reply' }, 10, 0, 9000);
  return { a, b, reply: b.next(0, 60_000) };
}

test('a request and its reply take two batches, and the pause after them is no silence', () => {
  const { a, b, reply } = replied();
  a.receive(reply, 1);
  expect([a.isIdle, b.isIdle]).toEqual([true, true]);
  b.enqueue({ type: 'request' }, 10, 5000, 9000);
  b.next(5000, 60_000);
  expect([b.silentMs(5010), b.delayMs(5010)]).toEqual([10, 10]);
});

test('a lost reply is sent again when its request is not acknowledged', () => {
  const { a, b } = replied();
  expect(a.silentMs(200)).toBe(200);
  a.requestAck();
  const received = [];
  for (let [from, to] = [a, b]; from.isAckDue || from.hasMessages; [from, to] = [to, from])
    received.push(...to.receive(from.next(200, 60_000), 200));
  expect(received).toEqual([{ type: 'reply' }]);
});

test('a later reply does not hide the loss of an earlier one', () => {
  const { a, b } = replied();
  a.enqueue({ type: 'request' }, 10, 0, 9000);
  b.receive(a.next(0, 60_000), 0);
  b.enqueue({ type: 'reply' }, 10, 0, 9000);
  a.receive(b.next(0, 60_000), 0);
  expect(a.next(0, 60_000).hasGap).toBe(true); // This report is lost, too.
  expect(a.silentMs(400)).toBe(400);
});

test('requests that cross leave both sides idle', () => {
  const [a, b] = [newChannel(), newChannel()];
  for (const type of ['request', 'reply']) {
    for (const side of [a, b]) side.enqueue({ type }, 10, 0, 9000);
    const [toB, toA] = [a.next(0, 60_000), b.next(0, 60_000)];
    a.receive(toA, 0);
    b.receive(toB, 0);
  }
  expect([a.isIdle, b.isIdle]).toEqual([true, true]);
});

test('a parked reply from before a suspend does not spoil the clock probe', () => {
  const { a, b, reply } = replied();
  b.waitedMs(a.next(0, 0), 0);
  a.receive(reply, 1);
  b.probeClockIfLate(6000, 6001);
  a.receive(b.next(6001, 60_000), 1);
  const ack = a.next(1, 0);
  b.receive(ack, 6001);
  expect([b.waitedMs(ack, 6001), a.isIdle, b.isIdle]).toEqual([0, true, true]);
});

test('repeated reports of one gap cause one retransmission', () => {
  const [a, b] = [newChannel(), newChannel()];
  const [, ...arriving] = ['lost', 'second', 'third'].map((type) => {
    a.enqueue({ type }, 10, 0, 9000);
    return a.next(0, 60_000);
  });
  const retransmitted = arriving.map((batch) => {
    b.receive(batch, 0);
    a.receive(b.next(0, 60_000), 0);
    return a.next(0, 60_000).messages.length;
  });
  expect(retransmitted).toEqual([3, 0]);
});

test('only messages that allow it are acknowledged slowly, and their sender waits longer', () => {
  const [sender, receiver] = [newChannel(), newChannel()];
  const send = (type: string, now: number): void => {
    sender.enqueue({ type }, 1, now, 10_000);
    receiver.receive(sender.next(now, 60_000), now);
  };
  send('slow', 0);
  expect([receiver.ackDueMs, sender.silentMs(SLOW_ACK_MS)]).toEqual([SLOW_ACK_MS, ACK_MS]);
  send('other', 200);
  expect([receiver.ackDueMs, sender.silentMs(200), sender.silentMs(300)]).toEqual([ACK_MS, 0, 100]);
  sender.receive(receiver.next(300, 60_000), 300);
  send('slow', 1000);
  expect([receiver.ackDueMs, sender.silentMs(1300)]).toEqual([1000 + SLOW_ACK_MS, 0]);
});

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DirectFragments } from './messages.ts';
import { DirectChannel } from './channel.ts';
import { Reassembly } from './reassembly.ts';

const steps = fc.array(
  fc.tuple(
    fc.constantFrom('enqueue', 'send', 'deliver', 'duplicate', 'drop', 'wait'),
    fc.nat(1),
    fc.nat(9),
  ),
  { minLength: 40, maxLength: 200 },
);

test('payloads arrive once and in order, however messages are lost, repeated or reordered', () => {
  fc.assert(
    fc.property(steps, (list) => {
      const sides = [0, 1].map(() => ({
        channel: new DirectChannel({ fragments: 7, queuedBytes: 0 }),
        reassembly: new Reassembly(),
        inbox: [] as DirectFragments[],
        sent: [] as number[],
        received: [] as number[],
      }));
      let now = 0;
      const run = (step: string, side: number, n: number) => {
        const { channel, reassembly, inbox, sent, received } = sides[side]!;
        if (step === 'wait') channel.checkTimeouts((now += 200), 200);
        else if (step === 'send') {
          if (!channel.isDone) sides[1 - side]!.inbox.push(channel.next(now));
        } else if (step === 'enqueue') {
          const id = sent.push(sent.length + 1);
          channel.enqueue(
            {
              id,
              kind: 'request',
              name: 'n',
              bytes: new Uint8Array(n * n * 2000),
              deadlineMs: 600_000,
            },
            now,
          );
        } else {
          const message = inbox[n % inbox.length];
          if (step !== 'duplicate') inbox.splice(n % inbox.length, 1);
          for (const fragment of message && step !== 'drop' ? channel.receive(message, now) : []) {
            const payload = reassembly.add('sender', fragment, now);
            if (typeof payload === 'object') received.push(payload.id);
          }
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

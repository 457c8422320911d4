import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128 } from '../index.ts';
import { ReplayGuard, ForgottenSenders } from './replay-guard.ts';

const kept = new Set<string>();

/** Different bits of the Bloom filter for each letter. */
const id = (letter: string): string => letter.charCodeAt(0).toString(16).repeat(8);

function create(unknownMax = 4): ReplayGuard {
  kept.clear();
  return new ReplayGuard((sender) => kept.has(sender), unknownMax);
}

test('each packet gets another counter', () => {
  const guard = create();
  expect([0, 1, 2].map(() => guard.nextCounter())).toEqual([0, 1, 2]);
});

test('packets of members are accepted at once, and those of unknown senders are held', () => {
  const guard = create();
  kept.add(id('a'));
  expect(guard.checkPacket(id('a'), 7)).toBe('fresh');
  expect(guard.checkPacket(id('a'), 7)).toBe('replay');
  expect(guard.checkPacket(id('b'), 1)).toBe('hold');
  expect(guard.size).toBe(1);
  guard.acceptSender(id('b'), 3);
  expect([1, 2, 3].map((counter) => guard.checkPacket(id('b'), counter))).toEqual([
    'fresh',
    'fresh',
    'replay', // The welcome itself.
  ]);
  guard.acceptSender(id('c'));
  expect(guard.checkPacket(id('c'), 0)).toBe('fresh');
});

test('a `gone` answer of an unknown sender needs no challenge', () => {
  const guard = create();
  expect([
    guard.checkWithoutChallenge(id('a'), 1),
    guard.checkWithoutChallenge(id('a'), 1),
  ]).toEqual(['fresh', 'fresh']);
  guard.acceptSender(id('a'), 2);
  expect([
    guard.checkWithoutChallenge(id('a'), 3),
    guard.checkWithoutChallenge(id('a'), 3),
  ]).toEqual(['fresh', 'replay']);
});

test('only windows of unknown senders are dropped, and then earlier packets are late', () => {
  const guard = create(2);
  kept.add(id('k'));
  guard.checkPacket(id('k'), 1);
  for (const sender of [...'abcdef'].map(id)) {
    guard.acceptSender(sender, 0);
    guard.checkPacket(sender, 5);
  }
  expect(guard.size).toBeLessThanOrEqual(1 + 2 * 2);
  expect(guard.checkPacket(id('k'), 1)).toBe('replay');
  expect(guard.checkPacket(id('a'), 5)).toBe('challenge'); // It was delivered before.
  kept.add(id('a'));
  expect(guard.checkPacket(id('a'), 5)).toBe('challenge');
  guard.acceptSender(id('a')); // A stream contains no packet counter.
  expect(guard.checkPacket(id('a'), 5)).toBe('challenge');
  guard.acceptSender(id('a'), 9);
  expect([5, 9, 10].map((counter) => guard.checkPacket(id('a'), counter))).toEqual([
    'late',
    'late',
    'fresh',
  ]);
});

test('no packet is delivered twice, and the number of windows is limited', async () => {
  const sender = fc.constantFrom(...[...'abcdefghijklmnop'].map(id));
  const step = fc.oneof(
    fc.record({ does: fc.constant('send' as const), sender }),
    fc.record({ does: fc.constant('replay' as const), at: fc.nat() }),
    fc.record({ does: fc.constant('keep' as const), sender }),
    fc.record({ does: fc.constant('drop' as const), sender }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 400 }), (steps) => {
      const guard = create(3);
      const counters = new Map<string, number>();
      const sent: [string, number][] = [];
      const delivered = new Set<string>();
      const next = (from: string): number => {
        counters.set(from, (counters.get(from) ?? -1) + 1);
        return counters.get(from)!;
      };
      const arrive = (from: string, counter: number): void => {
        let decision = guard.checkPacket(from, counter);
        if (decision === 'hold' || decision === 'challenge') {
          const holds = decision === 'hold';
          guard.acceptSender(from, next(from));
          decision = holds ? guard.checkPacket(from, counter) : 'late';
        }
        if (decision !== 'fresh') return;
        expect(delivered.has(`${from} ${counter}`)).toBe(false);
        delivered.add(`${from} ${counter}`);
      };
      for (const one of steps) {
        if (one.does === 'keep') kept.add(one.sender);
        else if (one.does === 'drop') kept.delete(one.sender);
        else if (one.does === 'send') {
          sent.push([one.sender, next(one.sender)]);
          arrive(...sent.at(-1)!);
        } else if (sent.length > 0) arrive(...sent[one.at % sent.length]!);
        expect(guard.size).toBeLessThanOrEqual(kept.size + 16);
      }
    }),
  );
});

test('the filter finds all dropped senders, and few others', () => {
  const random = new Xoshiro128(1);
  const draw = (): string =>
    [random.u32(), random.u32()].map((word) => word.toString(16).padStart(8, '0')).join('');
  const senders = Array.from({ length: 50_000 }, draw);
  const forgotten = new ForgottenSenders();
  expect(senders.some((sender) => forgotten.has(sender))).toBe(false);
  for (const sender of senders) forgotten.add(sender);
  expect(senders.every((sender) => forgotten.has(sender))).toBe(true);
  const wrong = Array.from({ length: 20_000 }, draw).filter((sender) => forgotten.has(sender));
  expect(wrong.length).toBeLessThan(20_000 / 200);
});

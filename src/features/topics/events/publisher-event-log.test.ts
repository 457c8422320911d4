import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { AHEAD_MAX, PublisherEventLog, type LogItem } from './publisher-event-log.ts';

const LIMITS = { eventsMax: 10, bytesMax: 1000 };

type Item = LogItem & { readonly isVoid: boolean };

function item(seq: number, bytes: number): Item {
  return { seq, last: seq, bytes, isVoid: false };
}

function none(seq: number, last: number): Item {
  return { seq, last, bytes: 1, isVoid: true };
}

function logOf(...numbers: number[]): PublisherEventLog<Item> {
  const log = new PublisherEventLog(
    {
      isPlaceholder: ({ isVoid }: Item) => isVoid,
      make: none,
      slice: (_: Item, seq: number, last: number) => none(seq, last),
    },
    LIMITS,
  );
  for (const seq of numbers) log.add(item(seq, 10));
  return log;
}

function delivered(log: PublisherEventLog<Item>): number[] {
  const all: number[] = [];
  for (let event = log.deliver(); event !== undefined; event = log.deliver()) all.push(event.seq);
  return all;
}

test('events are delivered once and in order, in whatever order they arrive', async () => {
  const order = fc.shuffledSubarray(Array.from({ length: 40 }, (_, i) => i + 1));
  await fc.assert(
    fc.property(order, fc.array(fc.nat(39)), (numbers, again) => {
      const log = logOf();
      const told: number[] = [];
      const added = [...numbers, ...again.map((i) => numbers[i] ?? 1)];
      for (const seq of added) {
        log.add(item(seq, 1));
        told.push(...delivered(log));
        log.trim();
        expect(log.next - log.first).toBeLessThanOrEqual(LIMITS.eventsMax);
      }
      expect(told).toEqual(range(1, told.length));
      const lacking = log.missing(40, 100).flatMap(({ from, to }) => range(from, to));
      expect(lacking).toEqual(range(1, 40).filter((seq) => !added.includes(seq)));
    }),
    { numRuns: 200, seed: 1 },
  );
});

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

test('missing events are listed as ranges, the lowest first', () => {
  const log = logOf(1, 2, 5, 8, 9);
  delivered(log);
  expect(log.missing(12, 9)).toEqual([
    { from: 3, to: 4 },
    { from: 6, to: 7 },
    { from: 10, to: 12 },
  ]);
  expect(log.missing(12, 1)).toEqual([{ from: 3, to: 4 }]);
  expect(logOf().missing(3, 9)).toEqual([{ from: 1, to: 3 }]);
});

test('delivery continues after a skipped gap, and older events are removed', () => {
  const log = logOf(1, 2, 5, 6);
  expect(delivered(log)).toEqual([1, 2]);
  log.skipTo(5);
  expect(delivered(log)).toEqual([5, 6]);
  expect([log.first, log.next, log.size, log.bytes]).toEqual([5, 7, 2, 20]);
  expect(log.add(item(3, 10))).toBe('known');
});

test('the number and size of events are limited, also of those ahead', () => {
  const log = logOf(...range(1, 20));
  delivered(log);
  expect(log.trim().map(({ seq }) => seq)).toEqual(range(1, 10));
  log.add(item(21, 950));
  delivered(log);
  log.trim();
  expect([log.first, log.bytes]).toEqual([16, 1000]);
  expect(log.add(item(log.next + AHEAD_MAX, 1))).toBe('far');
  expect(log.add(item(log.next + 1, 1100))).toBe('far');
});

test('delivery can start at a later event', () => {
  const log = logOf(3, 906, 907);
  log.skipTo(905);
  expect(delivered(log)).toEqual([]);
  log.add(item(905, 1));
  expect(delivered(log)).toEqual([905, 906, 907]);
});

test('one placeholder covers all consecutive replaced events, and pushes out no others', () => {
  const log = logOf(1, 2, 3);
  delivered(log);
  for (let seq = 4; seq <= 5000; seq++) {
    log.add(item(seq, 10));
    delivered(log);
    if (seq > 4) log.supersede(seq - 1);
    log.trim();
  }
  expect([log.first, log.next, log.size, log.bytes]).toEqual([1, 5001, 5, 41]);
  expect(log.get(77)).toEqual(none(4, 4999));
  expect([...log.peek(2, 4)].map(({ seq }) => seq)).toEqual([2, 3, 4]);
});

test('placeholders fill gaps, but replace no stored or delivered event', () => {
  const log = logOf(1, 5, 9);
  delivered(log);
  expect(log.add(none(1, 1))).toBe('known');
  expect(log.add(none(1, 7))).toBe('new');
  expect(log.add(none(2, 7))).toBe('known');
  expect([...log.peek(1, 99)].map(({ last, seq }) => [seq, last])).toEqual([
    [1, 1],
    [2, 4],
    [5, 5],
    [6, 7],
    [9, 9],
  ]);
  expect(log.missing(9, 9)).toEqual([{ from: 8, to: 8 }]);
  expect(delivered(log)).toEqual([2, 5, 6]);
  expect([log.next, log.bytes]).toEqual([8, 32]);
  log.skipTo(20);
  expect([log.size, log.bytes, log.first]).toEqual([0, 0, 20]);
});

test('an event after a long placeholder is not too far ahead', () => {
  const log = logOf(1);
  delivered(log);
  log.add(none(2, 20_000));
  expect(log.add(item(20_001, 1))).toBe('new');
  expect(delivered(log)).toEqual([2, 20_001]);
});

test('after any steps the log equals a simple model', async () => {
  const seq = fc.integer({ min: 1, max: 40 });
  const step = fc.tuple(fc.constantFrom('add', 'add', 'void', 'replace', 'pass'), seq, seq);
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const log = logOf();
      let held = new Map<number, boolean>();
      let next = 1;
      for (const [act, a, b] of steps) {
        const to = Math.max(a, b);
        if (act === 'add') {
          log.add(item(a, 10));
          if (a >= next && !held.has(a)) held.set(a, false);
        } else if (act === 'void') {
          log.add(none(a, to));
          for (const one of range(Math.max(a, next), to)) if (!held.has(one)) held.set(one, true);
        } else if (act === 'replace') {
          log.supersede(a);
          if (a < next && held.has(a)) held.set(a, true);
        } else if (a > next) {
          log.skipTo(a);
          held = new Map([...held].filter(([one]) => one >= a));
          next = a;
        }
        delivered(log);
        while (held.has(next)) next++;
        const all = [...log.peek(1, 99)];
        const spelt = all.flatMap((one) => range(one.seq, one.last).map((of) => [of, one.isVoid]));
        expect(new Map(spelt as [number, boolean][])).toEqual(
          new Map([...held].toSorted(([x], [y]) => x - y)),
        );
        expect(all.some(({ isVoid, last }, i) => isVoid && follows(all[i + 1], last))).toBe(false);
        expect(log.bytes).toBe(all.reduce((sum, { bytes }) => sum + bytes, 0));
        expect(log.next).toBe(next);
      }
    }),
    { numRuns: 300, seed: 1 },
  );
});

function follows(one: Item | undefined, last: number): boolean {
  return one?.isVoid === true && one.seq === last + 1;
}

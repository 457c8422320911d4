import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PACKET_COUNTER_MAX, ReplayWindow, WINDOW_SIZE } from './replay-window.ts';

test('the window knows the last 1,024 counters', async () => {
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.integer({ min: -WINDOW_SIZE - 40, max: 40 }) },
    { weight: 1, arbitrary: fc.integer({ min: 0, max: 5000 }) },
    { weight: 1, arbitrary: fc.integer({ min: 0, max: 2 ** 40 }) },
  );
  const start = fc.integer({ min: 0, max: 2 ** 45 });
  await fc.assert(
    fc.property(start, fc.integer({ min: -1, max: 50 }), fc.array(step), (base, floor, steps) => {
      const window = new ReplayWindow(base + floor);
      const seen = new Set<number>();
      let top = base + floor;
      for (const by of steps) {
        const counter = Math.max(0, Math.min(PACKET_COUNTER_MAX, top + by));
        const isLate = counter <= base + floor || counter <= top - WINDOW_SIZE;
        const expected = isLate ? 'late' : seen.has(counter) ? 'replay' : 'fresh';
        expect(window.record(counter)).toBe(expected);
        if (expected === 'fresh') seen.add(counter);
        if (!isLate) top = Math.max(top, counter);
      }
    }),
    { numRuns: 1000 },
  );
});

test('a smaller window can be chosen, but no larger one', () => {
  const window = new ReplayWindow(-1, 64);
  const taken = [100, 37, 36, 37].map((counter) => window.record(counter));
  expect(taken).toEqual(['fresh', 'fresh', 'late', 'replay']);
  expect(() => new ReplayWindow(-1, WINDOW_SIZE + 1)).toThrow('too large');
});

test('counters go from 0 to 2^48 − 1', () => {
  const window = new ReplayWindow();
  expect([window.record(0), window.record(0)]).toEqual(['fresh', 'replay']);
  expect([window.record(PACKET_COUNTER_MAX), window.record(PACKET_COUNTER_MAX)]).toEqual([
    'fresh',
    'replay',
  ]);
  expect(window.record(PACKET_COUNTER_MAX - WINDOW_SIZE + 1)).toBe('fresh');
  expect(window.record(PACKET_COUNTER_MAX - WINDOW_SIZE)).toBe('late');
});

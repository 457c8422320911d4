import fc from 'fast-check';
import { expect, test } from 'vitest';
import { latestIncarnation, encodeIncarnation } from './saved-incarnation.ts';

test('the latest saved incarnation is used, also in a damaged log', () => {
  const starts = fc.array(fc.integer({ min: 0, max: 2 ** 48 - 1 }), { minLength: 1 });
  fc.assert(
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

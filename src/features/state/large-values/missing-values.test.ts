import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MissingValues } from './missing-values.ts';

const reference = (length: number, hash = '0') => ({ length, hash });

test('values never tried come first, then the least recently tried, the smallest first', () => {
  const missing = new MissingValues();
  const lengths = () => missing.queue.map((value) => value.reference.length);
  for (const length of [900, 600, 700, 800]) missing.add(reference(length), 0);
  expect(lengths()).toEqual([600, 700, 800, 900]);
  missing.startFetch(reference(700), 5);
  missing.startFetch(reference(600), 6);
  expect(lengths()).toEqual([800, 900]);
  missing.endFetch(reference(600));
  missing.endFetch(reference(700));
  expect(lengths()).toEqual([800, 900, 700, 600]);
  expect([missing.delete(reference(900)), missing.delete(reference(900))]).toEqual([true, false]);
  missing.endFetch(reference(900)); // No longer missing.
  expect(lengths()).toEqual([800, 700, 600]);
});

test('the queue has each missing value once, unless it is being fetched', async () => {
  const action = fc.tuple(fc.constantFrom('add', 'delete', 'start', 'end'), fc.nat({ max: 9 }));
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 60 }), (actions) => {
      const missing = new MissingValues();
      const fetched = new Set<string>();
      for (const [nowMs, [what, number]] of actions.entries()) {
        const of = reference(number % 3, String(number));
        const isMissing = missing.get(of) !== undefined;
        if (what === 'add' && !isMissing) missing.add(of, nowMs);
        if (what === 'delete' && missing.delete(of)) fetched.delete(of.hash);
        if (what === 'start' && isMissing && !fetched.has(of.hash)) {
          missing.startFetch(of, nowMs);
          fetched.add(of.hash);
        }
        if (what === 'end' && fetched.delete(of.hash)) missing.endFetch(of);
        const waiting = [...missing.all()].filter((value) => !fetched.has(value.reference.hash));
        expect(new Set(missing.queue)).toEqual(new Set(waiting));
        expect(missing.queue).toHaveLength(waiting.length);
      }
    }),
  );
});

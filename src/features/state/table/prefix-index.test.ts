import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PrefixIndex } from './prefix-index.ts';

test('finds the same rows as a scan, through additions and removals', async () => {
  const key = fc.string({ unit: fc.constantFrom('a', 'b', '/', '\uffff', '😀'), maxLength: 3 });
  const steps = fc.array(fc.tuple(fc.boolean(), key), { minLength: 50, maxLength: 300 });
  await fc.assert(
    fc.property(steps, (all) => {
      const rows = new Map<string, { entry: { key: string }; change: number }>();
      const index = new PrefixIndex(rows.values());
      for (const [isRead, text] of all) {
        const known = rows.get(text);
        if (isRead) {
          const found = index.rowsWith(text).map(({ entry }) => entry.key);
          const expected = [...rows.keys()].filter((each) => each.startsWith(text));
          expect(found.toSorted()).toEqual(expected.toSorted());
        } else if (known === undefined) {
          const row = { entry: { key: text }, change: 1 };
          rows.set(text, row);
          index.add(row);
        } else {
          known.change = 0;
          rows.delete(text);
        }
      }
    }),
  );
});

test('repeated reads look at few keys beyond their answer', () => {
  let reads = 0;
  const rowOf = (key: string) => ({
    change: 1,
    get entry() {
      reads++;
      return { key };
    },
  });
  const index = new PrefixIndex(
    Array.from({ length: 10_000 }, (_, i) => rowOf(`${i % 1000}/${i}`)),
  );
  for (let i = 0; i < 5; i++) index.rowsWith('1/');
  reads = 0;
  index.add(rowOf('7/new'));
  expect(index.rowsWith('7/')).toHaveLength(11);
  expect(reads).toBeLessThan(30);
});

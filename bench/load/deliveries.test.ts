import { expect, test } from 'vitest';
import { Deliveries } from './deliveries.ts';

const NONE = { inGaps: 0, skipped: 0, repeated: 0 };

test.for([
  { name: 'all in order', keys: 1, numbers: [0, 1, 2], complete: 3, faults: {} },
  { name: 'a loss', keys: 1, numbers: [0, 3], complete: 4, faults: { skipped: 2 } },
  { name: 'a duplicate', keys: 1, numbers: [0, 1, 1], complete: 2, faults: { repeated: 1 } },
  { name: 'a swap', keys: 1, numbers: [1, 0], complete: 2, faults: { skipped: 1, repeated: 1 } },
  { name: 'keys in any order', keys: 3, numbers: [2, 0, 3, 1], complete: 4, faults: {} },
  { name: 'a late key', keys: 3, numbers: [0, 2, 3], complete: 1, faults: {} },
  { name: 'a replaced write', keys: 2, numbers: [1, 2], complete: 3, faults: { skipped: 1 } },
])('counts $name', ({ keys, numbers, complete, faults }) => {
  const deliveries = new Deliveries(keys);
  for (const number of numbers) deliveries.add(number);
  expect(deliveries.progress.count).toBe(complete);
  expect(deliveries.faults).toEqual({ ...NONE, ...faults });
});

test('a gap takes the place of its messages', async () => {
  const deliveries = new Deliveries();
  const reached: number[] = [];
  const waits = [4, 3].map(async (count) => {
    await deliveries.progress.reach(count);
    reached.push(deliveries.progress.count);
  });
  deliveries.add(0);
  deliveries.addGap(1, 2);
  await waits[1];
  deliveries.add(3);
  await waits[0];
  expect(reached).toEqual([3, 4]);
  expect(deliveries.faults).toEqual({ ...NONE, inGaps: 2 });
});

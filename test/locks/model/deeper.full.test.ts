import { expect, test } from 'vitest';
import { copiesModel } from './copies-model.ts';
import { ALL_DISKS, PAIR_WITH_DISKS, SMALLEST, type Setup } from './copies-rules.ts';
import { explore } from './explorer.ts';
import { pairModel } from './pair-model.ts';

/** The largest search takes about a minute on an idle core. */
const OPTIONS = { timeout: 1_200_000 };
const DURABLE = { isDurable: true, ends: 2, restarts: 1 };

test.for<[string, Partial<Setup>, number]>([
  ['three leaders', { leaders: 3 }, 215_054],
  ['two leaders and three ends', { leaders: 2, ends: 3 }, 181_666],
  ['two disks of three', { ...DURABLE, disks: [true, true, false] }, 1_107_965],
  ['three disks', { disks: ALL_DISKS, ends: 2, restarts: 1 }, 965_694],
  ['a pair that restarts twice', { disks: PAIR_WITH_DISKS, ends: 3, restarts: 2 }, 539_208],
  [
    'two leaders after the write',
    { ...DURABLE, disks: ALL_DISKS, leaders: 2, startsCalm: true },
    576_972,
  ],
  ['two restarts after the write', { ends: 3, restarts: 2, startsCalm: true }, 117_634],
])('no holder misses a confirmed write with %s', OPTIONS, ([, bounds, states]) => {
  const result = explore(copiesModel({ ...SMALLEST, ...bounds }));
  expect(result).toMatchObject({ states, counterexample: [] });
});

test('the committed records form one line after four writes', OPTIONS, () => {
  const result = explore(pairModel({ terms: 3, writes: 4, replacements: 1 }));
  expect(result).toMatchObject({ states: 1_583_567, counterexample: [] });
});

import { expect, test } from 'vitest';
import { slowestWait, typicalWait } from './waits.ts';

/** A negative time stands for a wait that didn't finish. */
test.each([
  [[1, 2, 3], 2, 3],
  [[-1, 2, 3, 4], 3, 4],
  [[1, -2, -2, 5], 5, 5],
  [[1, 2, -3], 2, null],
  [[1, -2, -3], null, null],
  [[2, -2], 2, null],
])('the waits %j have a typical time of %s, and a slowest of %s', (times, typical, slowest) => {
  const waits = times.map((ms) => ({ ms: Math.abs(ms), isFinished: ms > 0 }));
  expect([typicalWait(waits), slowestWait(waits)]).toEqual([typical, slowest]);
});

import { expect, test } from 'vitest';
import { ChangeSpread, SPREAD_PERCENTS, spreadTimes } from './change-spread.ts';

function crashSeenBy(viewers: number): ChangeSpread {
  const entries = Array.from({ length: viewers }, (_, node) => [node, false] as const);
  return new ChangeSpread(100, new Map(entries));
}

/** Times until the first node, 50 %, 90 % and all knew; null if a crash did not reach so many. */
function slowest(...spreads: readonly ChangeSpread[]): (number | null)[] | undefined {
  const times = spreadTimes(spreads, 1000)?.slowestMs;
  return times && [0, 50, 90, 100].map((percent) => times[SPREAD_PERCENTS.indexOf(percent)]!);
}

test('each share of the nodes has its time', () => {
  const spread = crashSeenBy(20);
  for (let node = 0; node < 20; node++) spread.setInformed(node, true, 101 + node);
  expect(slowest(spread)).toEqual([1, 10, 18, 20]);
  expect(spread.timesMs[SPREAD_PERCENTS.indexOf(55)]).toBe(11);
  expect(spread.isComplete).toBe(true);
});

test('a node that lists the instance as alive again no longer knows of the crash', () => {
  const spread = crashSeenBy(2);
  spread.setInformed(0, true, 110);
  spread.setInformed(0, false, 120);
  spread.setInformed(1, true, 130);
  expect(slowest(spread)).toEqual([10, 10, null, null]);
  spread.setInformed(0, true, 140);
  expect(slowest(spread)).toEqual([10, 10, 40, 40]);
});

test('a node that ends need not know', () => {
  const spread = crashSeenBy(2);
  spread.setInformed(0, true, 110);
  spread.removeViewer(1, 150);
  expect(slowest(spread)).toEqual([10, 10, 50, 50]);
});

test('a change that no node is left to know of does not count', () => {
  const spread = crashSeenBy(1);
  spread.removeViewer(0, 150);
  expect(slowest(spread)).toBeUndefined();
});

test.each([
  [120, 30],
  [140, null],
])('a change that is cut short at %i ms makes the longest time %s', (atMs, ms) => {
  const [known, unknown] = [crashSeenBy(1), crashSeenBy(1)];
  known.setInformed(0, true, 130);
  expect(slowest(known, unknown)).toEqual([null, null, null, null]);
  unknown.cutShort(atMs);
  unknown.setInformed(0, true, 150);
  expect([unknown.ending, slowest(known, unknown)]).toEqual(['unfinished', [ms, ms, ms, ms]]);
});

test('a curve stays stopped, although another change finishes later', () => {
  const [late, cut] = [crashSeenBy(2), crashSeenBy(2)];
  late.setInformed(0, true, 110);
  late.setInformed(1, true, 500);
  cut.cutShort(200);
  expect(slowest(late, cut)).toEqual([null, null, null, null]);
});

test('the quantiles are those of the nodes of all changes', () => {
  const [fast, slow] = [crashSeenBy(2), crashSeenBy(3)];
  for (const node of [0, 1]) fast.setInformed(node, true, 110);
  for (const node of [0, 1]) slow.setInformed(node, true, 130);
  const { quantilesMs } = spreadTimes([fast, slow], 1000)!;
  const at = (percent: number) => quantilesMs[SPREAD_PERCENTS.indexOf(percent)];
  expect([0, 25, 50, 75, 100].map(at)).toEqual([10, 10, 30, 30, null]);
});

test('a revival after all nodes knew of the crash postpones the time for all', () => {
  const spread = crashSeenBy(2);
  for (const node of [0, 1]) spread.setInformed(node, true, 110);
  spread.setInformed(1, false, 120);
  expect([spread.allKnowMs, spread.uninformed]).toEqual([null, 1]);
  spread.setInformed(1, true, 150);
  expect(slowest(spread)).toEqual([10, 10, 10, 50]);
});

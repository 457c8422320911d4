import { expect, test } from 'vitest';
import { BoundedMap, RateLimit, ReportLimit } from '../index.ts';

test('a rate limit allows so many units in a window', () => {
  const limit = new RateLimit(2, 1000);
  expect([0, 10, 20].map((now) => limit.allow(now))).toEqual([true, true, false]);
  expect(limit.rejected).toBe(1);
  expect([limit.isWindowOver(999), limit.isWindowOver(1000)]).toEqual([false, true]);
  expect([999, 1000, 1999, 1999].map((now) => limit.allow(now))).toEqual([
    false,
    true,
    true,
    false,
  ]);
  expect(limit.rejected).toBe(3);
});

test('a rate limit allows one item that is larger than the limit', () => {
  const limit = new RateLimit(100);
  expect(limit.allow(0, 500)).toBe(true);
  expect(limit.allow(0, 1)).toBe(false);
  expect(limit.allow(1000, 500)).toBe(true);
});

test('a report limit reports the first case at once and the others together', () => {
  const reports = new ReportLimit(60_000);
  expect([0, 1, 59_999, 60_000, 60_001].map((now) => reports.add(now))).toEqual([1, 0, 0, 3, 0]);
  expect([reports.isDue(119_999), reports.isDue(120_000)]).toEqual([false, true]);
});

test('a bounded map deletes its oldest entry when it is full', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1).set('b', 2).set('a', 3);
  expect([...map]).toEqual([
    ['a', 3],
    ['b', 2],
  ]);
  map.set('c', 4);
  expect([...map.keys()]).toEqual(['b', 'c']);
  map.delete('b');
  map.set('b', 5).set('d', 6);
  expect([...map.keys()]).toEqual(['b', 'd']);
});

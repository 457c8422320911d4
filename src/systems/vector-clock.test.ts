import { expect, test } from 'vitest';
import { compareClocks, mergeClocks } from './vector-clock.ts';

const clock = (...counts: readonly number[]) => new Map(counts.map((count, peer) => [peer, count]));

test.each([
  [[1, 2], [1, 2], 'same'],
  [[1, 2], [1, 3], 'before'],
  [[1], [1, 1], 'before'],
  [[2, 2], [1, 2], 'after'],
  [[2, 1], [1, 2], 'concurrent'],
])('clock %j is, compared with %j, %s', (a, b, order) => {
  expect(compareClocks(clock(...a), clock(...b))).toBe(order);
});

test('a merged clock is after both', () => {
  const [a, b] = [clock(2, 1), clock(1, 2)];
  const merged = mergeClocks(a, b);
  expect([compareClocks(merged, a), compareClocks(merged, b)]).toEqual(['after', 'after']);
});

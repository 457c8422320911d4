import { expect, test } from 'vitest';
import { BoundedMap } from './bounded-map.ts';

test('every way to add a key keeps the limit, and a known key keeps its value', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1).set('b', 2);
  expect([map.getOrInsert('b', 0), map.getOrInsert('c', 3)]).toEqual([2, 3]);
  expect(map.getOrInsertComputed('d', () => 4)).toBe(4);
  expect([...map.keys()]).toEqual(['c', 'd']);
});

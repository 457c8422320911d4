import { expect, test } from 'vitest';
import { partitionPoint } from './partition-point.ts';

test('finds every boundary of short lists, also among equal items', () => {
  for (let length = 0; length < 10; length++) {
    const items = Array.from({ length }, (_, i) => i >> 1);
    for (let value = -1; value < 6; value++) {
      const isBefore = (item: number) => item < value;
      expect(partitionPoint(items, isBefore)).toBe(items.filter(isBefore).length);
    }
  }
});

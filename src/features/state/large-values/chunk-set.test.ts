import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChunkSet } from './chunk-set.ts';

test('has the same chunks as a set of numbers, also after encoding', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 70 }), fc.array(fc.nat(80)), (count, indices) => {
      const set = new ChunkSet(count);
      const expected = new Set<number>();
      for (const index of indices) {
        set.add(index);
        if (index < count) expected.add(index);
      }
      for (const one of [set, ChunkSet.fromBits(count, set.bits)]) {
        expect(one.size).toBe(expected.size);
        expect(one.isFull).toBe(expected.size === count);
        for (let i = 0; i < 90; i++) expect(one.has(i)).toBe(expected.has(i));
      }
    }),
  );
});

test('ignores bits after the last chunk', () => {
  const set = ChunkSet.fromBits(3, Uint8Array.of(0xff));
  expect(set.size).toBe(3);
  expect(set.has(3)).toBe(false);
  expect(ChunkSet.full(3).bits).toEqual(Uint8Array.of(7));
});

test('returned bits do not change later', () => {
  const set = new ChunkSet(9);
  expect(set.bits).toHaveLength(0);
  set.add(8);
  const { bits } = set;
  set.add(1);
  expect(bits).toEqual(Uint8Array.of(0, 1));
});

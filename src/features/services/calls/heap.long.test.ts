import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Heap, type HeapItem } from './heap.ts';

test('items leave by rank and then by arrival, whatever was deleted', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(9), fc.option(fc.nat())), { size: '+1' }), (steps) => {
      const heap = new Heap<HeapItem>();
      const model: HeapItem[] = [];
      for (const [rank, victim] of steps) {
        const item = { rank: 0, serial: 0, index: 0 };
        heap.add(item, rank);
        model.push(item);
        if (victim === null || victim % 2 === 0) continue;
        const [deleted] = model.splice(victim % model.length, 1);
        expect([heap.delete(deleted!), heap.delete(deleted!)]).toEqual([true, false]);
      }
      for (const item of model.toSorted((a, b) => a.rank - b.rank)) {
        expect(heap.items[0]).toBe(item);
        heap.delete(item);
      }
      expect(heap.items).toEqual([]);
    }),
  );
});

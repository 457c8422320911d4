import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Fifo } from './fifo.ts';

test('items leave in order, and those put first leave before all others', async () => {
  const step = fc.tuple(fc.constantFrom('push', 'shift', 'shift', 'unshift'), fc.nat(5));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 400 }), (steps) => {
      const fifo = new Fifo<number>();
      const list: number[] = [];
      for (const [i, [act, count]] of steps.entries()) {
        const items = Array.from({ length: count }, (_, j) => i * 10 + j);
        if (act === 'shift') expect(fifo.shift()).toBe(list.shift());
        else if (act === 'unshift') list.unshift(...items);
        else list.push(...items);
        if (act === 'unshift') fifo.unshift(items);
        if (act === 'push') for (const item of items) fifo.push(item);
        expect([fifo.length, fifo.head]).toEqual([list.length, list[0]]);
      }
      expect(fifo.clear()).toEqual(list);
      expect(fifo.length).toBe(0);
    }),
    { seed: 1 },
  );
});

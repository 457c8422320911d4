import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChangeLog } from './change-log.ts';

test('each moment can be read, in any order', async () => {
  const change = fc.tuple(fc.nat(3), fc.nat(4), fc.nat(3));
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 60 }), fc.array(fc.nat(200)), (changes, reads) => {
      const log = new ChangeLog(5);
      const moments = [[0, 0, 0, 0, 0]];
      for (const [afterMs, index, value] of changes) {
        const last = moments.at(-1)!;
        for (let i = 0; i < afterMs; i++) moments.push(last);
        moments[moments.length - 1] = last.with(index, value);
        log.set(moments.length - 1, index, value);
      }
      for (const atMs of reads) {
        expect([...log.valuesAt(atMs)]).toEqual(moments[atMs] ?? moments.at(-1));
      }
    }),
    { seed: 1 },
  );
});

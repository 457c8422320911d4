import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BytePool } from './byte-pool.ts';

test('texts stay whole, also if they have more bytes than the rest of a slab', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'binary' })), (texts) => {
      const pool = new BytePool(32);
      const encoded = texts.map((text) => pool.encode(text));
      expect(encoded.map((bytes) => Buffer.from(bytes).toString())).toEqual(texts);
    }),
    { seed: 1 },
  );
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { expandLzw } from './lzw.ts';
import { compressLzw } from '../../../../test/systems/live/compress-lzw.ts';

test('data that Go has compressed is the same when expanded', () => {
  let state = 1;
  const letters = Array.from({ length: 60 }, () => {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    return 97 + ((state >>> 16) % 4);
  });
  const compressed = 'AMeMEUOm4BgyYQYiDEOwocCDBsmIGROGoUCDYsRUZIiRjECNYTxezBgQ';
  expect([...expandLzw(Buffer.from(compressed, 'base64'), 60)!]).toEqual(letters);
});

test('any data survives, also if it fills the table of codes', async () => {
  const long = fc.uint8Array({ minLength: 9000, maxLength: 20_000 });
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 300 }), long), (data) => {
      expect(expandLzw(compressLzw(data), data.length)).toEqual(data);
    }),
    { numRuns: 60 },
  );
});

test('data that expands beyond the limit is refused', () => {
  const compressed = compressLzw(new Uint8Array(1_000_000));
  expect(compressed.length).toBeLessThan(3000);
  expect(expandLzw(compressed, 999_999)).toBeUndefined();
});

test('random data never throws', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (data) => {
      expect(expandLzw(data, 10_000)?.length ?? 0).toBeLessThanOrEqual(10_000);
    }),
  );
});

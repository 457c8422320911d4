import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decompressLz4 } from './frames.ts';

/** Literals `ab`, 20 bytes copied from two bytes before, then the literal `c`. */
const BLOCK = Uint8Array.of(0x2f, 0x61, 0x62, 2, 0, 1, 0x10, 0x63);

test('a copy may overlap itself', () => {
  expect(Buffer.from(decompressLz4(BLOCK, 23)!).toString()).toBe(`${'ab'.repeat(11)}c`);
});

test('a block of another length than announced is not valid', () => {
  for (const length of [0, 22, 24]) expect(decompressLz4(BLOCK, length)).toBeUndefined();
});

test('invalid blocks are refused, however far they want to expand', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat(2 ** 17 - 1), (input, length) => {
      const output = decompressLz4(input, length);
      expect(output === undefined || output.length === length).toBe(true);
    }),
  );
  expect(decompressLz4(new Uint8Array(10_000).fill(255), 2 ** 17 - 1)).toBeUndefined();
});

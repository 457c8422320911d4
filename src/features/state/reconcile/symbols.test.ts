import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader, ByteWriter } from '../../../core/index.ts';
import { SYMBOL_WORDS } from './symbol-positions.ts';
import { readSymbols, sizeOfSymbols, symbolCount, writeSymbols } from './symbols.ts';

const rows = fc.array(fc.integer(), { maxLength: 200 }).map((words) => {
  const whole = Int32Array.from(words.slice(0, words.length - (words.length % SYMBOL_WORDS)));
  // Counts that a set can have.
  for (let at = SYMBOL_WORDS - 1; at < whole.length; at += SYMBOL_WORDS) {
    whole[at] = Math.abs(whole[at]! % 20_000);
  }
  return whole;
});

test('reads the symbols that it wrote; their size is known before', async () => {
  await fc.assert(
    fc.property(rows, fc.nat(20_000), fc.nat(10_000), (words, facts, from) => {
      const symbols = { from, words };
      const writer = new ByteWriter();
      writeSymbols(symbols, facts, writer);
      expect(writer.length).toBe(sizeOfSymbols(symbols, facts));
      const reader = new ByteReader(writer.copy());
      expect(readSymbols(from, symbolCount(symbols), facts, reader)).toEqual(symbols);
      expect(reader.left).toBe(0);
    }),
  );
});

test('reads or rejects any bytes, and allocates nothing for a false count', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(), fc.nat(), (bytes, count, facts) => {
      const reader = new ByteReader(bytes);
      const symbols = readSymbols(0, count, facts, reader);
      expect(symbols === undefined).toBe(!reader.ok);
      if (count > 12) expect(symbols).toBeUndefined();
    }),
  );
});

test('rejects a count of more than 31 bits', () => {
  const writer = new ByteWriter();
  for (let word = 0; word < 6; word++) writer.u32(0);
  writer.varint(2 ** 33);
  expect(readSymbols(0, 1, 0, new ByteReader(writer.copy()))).toBeUndefined();
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader, ByteWriter } from '../../../core/index.ts';
import {
  readEndpoint,
  readJavaText,
  readVint,
  writeEndpoint,
  writeJavaText,
  writeVint,
} from './fields.ts';

function written(write: (to: ByteWriter) => void): Uint8Array {
  const to = new ByteWriter();
  write(to);
  return to.view();
}

test('the first byte of a vint says how many bytes follow', () => {
  for (const [value, hex] of [
    [0, '00'],
    [127, '7f'],
    [128, '8080'],
    [16_383, 'bfff'],
    [16_384, 'c04000'],
    [86_400_000, 'e5265c00'],
  ] as const) {
    expect(Buffer.from(written((to) => writeVint(to, value))).toString('hex')).toBe(hex);
    expect(readVint(new ByteReader(Buffer.from(hex, 'hex')))).toBe(value);
  }
  const tooLarge = new ByteReader(Buffer.alloc(9, 0xff));
  expect([readVint(tooLarge), tooLarge.ok]).toEqual([0, false]);
});

test('texts and addresses are read as they were written', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme', maxLength: 50 }), (text) => {
      const data = written((to) => writeJavaText(to, text));
      expect(readJavaText(new ByteReader(data))).toBe(text);
    }),
  );
  for (const address of ['10.0.0.4:7000', '[2001:db8::1]:7000']) {
    const data = written((to) => writeEndpoint(to, address));
    expect(readEndpoint(new ByteReader(data))).toBe(address);
  }
});

test.each([
  ['a byte without its first one', '000180'],
  ['a cut character', '0002e28b'],
  ['four bytes for a character', '0004f09f9880'],
  ['half of a pair', '0003eda0bd'],
])('text with %s is not valid', (_what, hex) => {
  const from = new ByteReader(Buffer.from(hex, 'hex'));
  expect([readJavaText(from), from.ok]).toEqual(['', false]);
});

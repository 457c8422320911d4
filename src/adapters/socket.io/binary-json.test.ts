import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeBinaryJson, encodeBinaryJson, toBinaryJson } from './binary-json.ts';

const encode = (value: object) => encodeBinaryJson(toBinaryJson(value));

test('keeps nested binary values, and strings that look like them', async () => {
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('\u00001', '\0\0', '', null, 1.5),
      fc.uint8Array().map((bytes) => Buffer.from(bytes)),
      fc.array(tie('tree')),
      fc.dictionary(fc.constantFrom('b', 'a', '2', '1'), tie('tree')),
    ),
  }));
  await fc.assert(
    fc.property(fc.array(tree), (value) => {
      expect(decodeBinaryJson(encode(value))).toEqual(value);
    }),
  );
});

test('converts views and dates, and refuses truncated input', () => {
  const view = Int8Array.of(1, 2).subarray(1);
  const bytes = encode([view, view.buffer, new Date(0)]);
  expect(decodeBinaryJson(bytes)).toEqual([Buffer.of(2), Buffer.of(1, 2), new Date(0).toJSON()]);
  for (const end of bytes.keys()) expect(decodeBinaryJson(bytes.subarray(0, end))).toBeUndefined();
});

test.for([Int8Array.of(7), Int8Array.of(7).buffer, { toJSON: () => Uint8Array.of(7) }])(
  'finds the only binary value: %o',
  (value) => {
    expect(decodeBinaryJson(encode({ a: [value] }))).toEqual({ a: [Buffer.of(7)] });
  },
);

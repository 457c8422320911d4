import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { HearsayError, ByteWriter } from '../../../core/index.ts';
import { compressLzw } from '../../../../test/systems/live/compress-lzw.ts';
import { parseKeys } from './encryption.ts';
import { pack, struct } from './msgpack.ts';
import { encodeStream, StreamDecoder } from './stream-decoder.ts';

const keys = parseKeys(['MDEyMzQ1Njc4OWFiY2RlZg==']);
const plain = { keys: [], label: '' };

function pushPull(names: readonly string[]): Uint8Array {
  const to = new ByteWriter();
  to.u8(6);
  pack({ Nodes: names.length, UserStateLen: 3, Join: false }, to);
  for (const Name of names)
    pack({ Name, Addr: Uint8Array.of(10, 0, 0, 4), Port: 7946, Incarnation: 5, State: 2 }, to);
  to.bytes(Uint8Array.of(1, 2, 3));
  return to.copy();
}

function compressed(message: Uint8Array): Uint8Array {
  const to = new ByteWriter();
  to.u8(9);
  pack({ Algo: 0, Buf: compressLzw(message) }, to);
  return to.copy();
}

test('a list arrives in parts of any size, plain, compressed, encrypted and with a label', () => {
  const message = pushPull(['a', 'b']);
  for (const secrets of [plain, { keys, label: '' }, { keys, label: 'prod' }]) {
    for (const body of [message, compressed(message)]) {
      const bytes = encodeStream(body, secrets, true);
      for (const size of [1, 7, bytes.length]) {
        const decoder = new StreamDecoder(secrets, true);
        let decoded;
        for (let at = 0; at < bytes.length; at += size) {
          expect(decoded).toBeUndefined();
          decoded = decoder.push(bytes.subarray(at, at + size));
        }
        expect(decoded?.members.map(({ address, name, state }) => [name, address, state])).toEqual([
          ['a', '10.0.0.4:7946', 'dead'],
          ['b', '10.0.0.4:7946', 'dead'],
        ]);
        expect([...(decoded?.userState ?? [])]).toEqual([1, 2, 3]);
      }
    }
  }
});

test('another key, no key or another label is named', () => {
  const other = parseKeys(['MDEyMzQ1Njc4OWFiY2RlZA==']);
  const encrypted = encodeStream(pushPull([]), { keys, label: 'prod' }, true);
  const read = (secrets: ConstructorParameters<typeof StreamDecoder>[0], bytes = encrypted) =>
    new StreamDecoder(secrets, true).push(bytes);
  expect(() => read({ keys: other, label: 'prod' })).toThrow(
    withCode('WRONG_KEY', 'a different key'),
  );
  expect(() => read({ keys: [], label: 'prod' })).toThrow(withCode('WRONG_KEY', 'is encrypted'));
  expect(() => read({ keys, label: 'test' })).toThrow(withCode('WRONG_CLUSTER', 'label'));
  const bytes = encodeStream(pushPull([]), plain, true);
  expect(() => read({ keys, label: '' }, bytes)).toThrow(withCode('WRONG_KEY', 'not encrypted'));
});

test('another compression is named', () => {
  const snappy = struct(9, { Algo: 1, Buf: 'data' });
  expect(() => new StreamDecoder(plain, false).push(snappy)).toThrow(withCode('BAD_ANSWER', 'LZW'));
});

test('changed and random bytes give an error with a code, or wait for more', async () => {
  const samples = [pushPull(['a', 'b']), compressed(pushPull(['a', 'b']))];
  const changed = fc
    .tuple(fc.constantFrom(...samples), fc.nat(), fc.nat(255))
    .map(([bytes, at, value]) => bytes.with(at % bytes.length, value));
  await fc.assert(
    fc.property(fc.oneof(changed, fc.uint8Array()), (bytes) => {
      try {
        new StreamDecoder(plain, false).push(bytes);
      } catch (error) {
        expect(error).toBeInstanceOf(HearsayError);
      }
    }),
    { numRuns: 2000 },
  );
});

test('a message without an end is refused at 20 MB, and a false member at 64 kB', () => {
  const endless = (first: Uint8Array, part: Uint8Array) => () => {
    const decoder = new StreamDecoder(plain, false);
    decoder.push(first);
    for (let i = 0; i < 1000; i++) decoder.push(part);
  };
  const zeros = new Uint8Array(65_536);
  // A byte string of 4 GB in a compressed message, then a map that does not end.
  const start = Uint8Array.of(9, 0x81, 0xa3, 0x42, 0x75, 0x66, 0xc6, 255, 255, 255, 255);
  expect(endless(start, zeros)).toThrow(withCode('BAD_ANSWER', '20 MB'));
  expect(endless(Uint8Array.of(6, 0xdf, 255, 255, 255, 255), zeros.fill(0xa0))).toThrow(
    withCode('BAD_ANSWER', 'memberlist'),
  );
});

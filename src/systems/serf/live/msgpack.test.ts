import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader } from '../../../core/index.ts';
import { Struct, unpack } from './msgpack.ts';
import { packed } from '../../../../test/systems/live/packed.ts';

test('a struct keeps its fields, and a missing one is zero', () => {
  const struct = Struct.read(
    new ByteReader(
      packed({ Port: 7946, Time: 15e9, Name: 'é', Addr: Uint8Array.of(1, 2), On: true }),
    ),
  );
  expect([struct.number('Port'), struct.number('Time'), struct.text('Name')]).toEqual([
    7946,
    15e9,
    'é',
  ]);
  expect([...struct.bytes('Addr'), struct.flag('On')]).toEqual([1, 2, true]);
  expect([struct.number('None'), struct.text('None'), struct.flag('Port')]).toEqual([0, '', false]);
});

test('the forms of newer versions are read: bin, str 8, signed and floating numbers', () => {
  const read = (hex: string) => unpack(new ByteReader(Buffer.from(hex, 'hex')));
  expect([read('c40161'), read('d90161')]).toEqual([Uint8Array.of(97), Uint8Array.of(97)]);
  expect([read('d0ff'), read('ff'), read('d3ffffffffffffffff')]).toEqual([-1, -1, -1]);
  expect([read('cb3ff8000000000000'), read('cf0000000100000000')]).toEqual([1.5, 2 ** 32]);
});

test('random and deeply nested input fails the reader, and never throws', async () => {
  await fc.assert(fc.property(fc.uint8Array(), (data) => void unpack(new ByteReader(data))));
  const nested = new ByteReader(new Uint8Array(100_000).fill(0x91));
  unpack(nested);
  expect(nested.ok).toBe(false);
});

test('lengths that the input only claims cost nothing', () => {
  for (const head of ['dcffff', 'ddffffffff', 'dfffffffff', 'dbffffffff']) {
    const from = new ByteReader(Buffer.alloc(65_000, head, 'hex'));
    expect(JSON.stringify(unpack(from)).length).toBeLessThan(100);
    expect(from.ok).toBe(false);
  }
});

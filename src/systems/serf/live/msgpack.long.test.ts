import { expect, test } from 'vitest';
import { ByteReader } from '../../../core/index.ts';
import { unpack } from './msgpack.ts';
import { packed } from '../../../../test/systems/live/packed.ts';

test('all lengths of text, lists and maps survive', () => {
  for (const length of [0, 15, 16, 31, 32, 65_535, 65_536]) {
    const names = Array.from({ length }, (_, i) => String(i));
    const lists = unpack(new ByteReader(packed(names.map(Number))));
    expect(lists).toEqual(names.map(Number));
    const map = unpack(
      new ByteReader(packed(Object.fromEntries(names.map((name) => [name, null])))),
    );
    expect(map).toHaveProperty('size', length);
    expect(unpack(new ByteReader(packed('x'.repeat(length))))).toHaveLength(length);
  }
});

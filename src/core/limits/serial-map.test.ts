import { expect, test } from 'vitest';
import { Xoshiro128 } from '../index.ts';
import { SerialMap } from './serial-map.ts';

test('behaves like a Map, also if values stay for thousands of keys', () => {
  const random = new Xoshiro128(1, 'serial map');
  const [map, model] = [new SerialMap<string>(), new Map<number, string>()];
  for (let key = 1; key <= 10_000; key++) {
    map.add(key, `value ${key}`);
    model.set(key, `value ${key}`);
    const other = key - Math.floor(random.float() ** 4 * key);
    expect(map.take(other)).toBe(model.get(other));
    model.delete(other);
    expect(map.size).toBe(model.size);
  }
  expect(map.keys()).toEqual([...model.keys()]);
  expect(map.keys().map((key) => map.get(key))).toEqual([...model.values()]);
  expect(map.get(10_001)).toBeUndefined();
});

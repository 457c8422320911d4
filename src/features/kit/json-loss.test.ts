import { expect, test } from 'vitest';
import { findJsonLoss } from './json-loss.ts';

class Point {
  readonly x = 1;
  readonly name = undefined;
  move(): void {}
}

class Money {
  readonly #cents = 5;
  toJSON(): number {
    return this.#cents;
  }
}

test.each([
  [{ load: NaN }, 'load is NaN'],
  [{ a: [1, { b: -Infinity }] }, 'a[1].b is -Infinity'],
  [{ id: 5n }, 'id is bigint'],
  [{ seen: new Set() }, 'seen is an instance of Set'],
  [[new Error('disk full')], '[0] is an instance of Error'],
  [{ pattern: /x/ }, 'pattern is an instance of RegExp'],
  [[undefined], '[0] is undefined'],
  [{ at: new Date(NaN) }, 'at is an invalid Date'],
  [
    { bytes: new Uint8Array(1) },
    'bytes is binary data, which is only supported as a top-level Uint8Array',
  ],
  [undefined, 'it is undefined'],
])('%s is refused with the path', (value, loss) => {
  expect(findJsonLoss(value)).toBe(loss);
});

test('a value that contains itself is refused, but not one that is used twice', () => {
  const value: { list: unknown[] } = { list: [] };
  value.list.push(value);
  expect(findJsonLoss(value)).toBe('list[0] contains itself');
  const part = { x: 1 };
  expect(findJsonLoss([part, part])).toBeUndefined();
});

test('dates, `toJSON`, instances with fields and undefined fields are kept', () => {
  const values = [null, '', { at: new Date(0) }, new Money(), new Point(), Object.create(null)];
  for (const value of [...values, { id: undefined, run: () => 1 }]) {
    expect(findJsonLoss(value)).toBeUndefined();
  }
});

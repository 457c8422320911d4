import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { findJsonLoss } from './json-loss.ts';

class User {
  readonly name = 'mallory';
  readonly #bannedAt = 1;
  get isBanned(): boolean {
    return this.#bannedAt > 0;
  }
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
  [{ id: 5n }, 'id is a bigint'],
  [{ seen: new Set() }, 'seen is an instance of Set'],
  [[new Error('disk full')], '[0] is an instance of Error'],
  [{ pattern: /x/ }, 'pattern is an instance of RegExp'],
  [[undefined], '[0] is undefined'],
  [{ at: new Date(NaN) }, 'at is an invalid Date'],
  [
    { bytes: new Uint8Array(1) },
    'bytes is binary data, which is only supported as a top-level Uint8Array',
  ],
  [
    { hash: Buffer.of(1) },
    'hash is binary data, which is only supported as a top-level Uint8Array',
  ],
  [{ users: [new User()] }, 'users[0] is an instance of User'],
  [{ async *[Symbol.asyncIterator]() {} }, 'it is an iterable whose items were not collected'],
  [{ ids: { *[Symbol.iterator]() {} } }, 'ids is an iterable whose items were not collected'],
  [Object.create({ limit: 5 }), 'it is not a plain object'],
  [{ total: () => 1 }, 'total is a function'],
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

test('dates, `toJSON`, plain objects of any realm and undefined fields are kept', () => {
  const values = [null, '', { at: new Date(0) }, new Money(), Object.create(null)];
  for (const value of [...values, runInNewContext('({ a: [{}] })'), { id: undefined }]) {
    expect(findJsonLoss(value)).toBeUndefined();
  }
});

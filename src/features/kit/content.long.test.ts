import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fromValue, toValue } from './content.ts';
import { findJsonLoss } from './json-loss.ts';

test('the writer of a value reads the same as other members, or both refuse it', async () => {
  const values = fc.anything({
    withBoxedValues: true,
    withDate: true,
    withMap: true,
    withNullPrototype: true,
    withSparseArray: true,
  });
  const examples = [
    [-0],
    { a: undefined, [Symbol('b')]: 1 },
    JSON.parse('{"__proto__":{"a":1}}'),
    { toJSON: () => 1 },
    Object.assign([1], { toJSON: () => 2 }),
  ];
  const usable = fc.property(
    values.filter((value) => findJsonLoss(value) === undefined),
    (value) => {
      const [encoded, text] = [toValue('set', value), JSON.stringify(value)];
      expect(Buffer.from(encoded.bytes).toString()).toBe(text);
      expect(fromValue(encoded)).toEqual(JSON.parse(text));
    },
  );
  const unusable = fc.property(
    values.filter((value) => findJsonLoss(value) !== undefined),
    (value) => {
      expect(() => toValue('set', value)).toThrow('cannot serialize this value');
    },
  );
  await fc.assert(usable, { numRuns: 1000, examples: examples.map((value): [unknown] => [value]) });
  await fc.assert(unusable, { numRuns: 1000 });
});

test('each reader gets its own copy', () => {
  const value = { list: [1] };
  const encoded = toValue('set', value);
  value.list.push(2);
  const first = fromValue(encoded) as typeof value;
  first.list.push(3);
  expect([first, fromValue(encoded)]).toEqual([{ list: [1, 3] }, { list: [1] }]);
});

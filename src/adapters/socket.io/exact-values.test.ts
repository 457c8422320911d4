import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeBinaryJson, toBinaryJson } from './binary-json.ts';
import { decodeArguments, encodeArguments } from './exact-values.ts';

const encode = (value: object) => encodeBinaryJson(toBinaryJson(value));

test('stored arguments keep dates and all numbers', async () => {
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<unknown>('\0', 'é', null, 1.5, NaN, Infinity, -Infinity, Buffer.of(1)),
      fc.date({ noInvalidDate: true }),
      fc.array(tie('tree')),
      fc.dictionary(fc.constantFrom('b', 'a', '1', '\0'), tie('tree')),
    ),
  }));
  await fc.assert(
    fc.property(fc.array(tree), (values) => {
      const bytes = encodeArguments(values);
      expect(decodeArguments(bytes)).toEqual(values);
    }),
  );
});

test('a list that does not fit the arguments changes nothing', () => {
  const values = [{ a: 1 }, 'text'];
  const inherited = [['__proto__', [['__proto__', 'NaN']]]];
  const exact = [null, [{}, 1], [7, 1], ['length', 1], [1, 'NaN'], [0, inherited]];
  expect(decodeArguments(Buffer.concat([encode(values), encode(exact)]))).toStrictEqual(values);
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../test/support/temporary-folder.ts';
import { withCode } from '../../test/support/with-code.ts';
import { parseValue } from '../agent/client/parse-value.ts';
import { readValue } from './value.ts';

test('a text that JSON would change stays text', () => {
  for (const text of ['1.10', '5e40012', '12345e6', '9007199254740993', '05', ' 5', '"5"', '{x}']) {
    expect(parseValue(text)).toBe(text);
  }
});

test('a text that JSON keeps becomes JSON', () => {
  const texts = ['5', '0.7', 'true', 'null', '{"a": [1.50, 2e3]}'];
  expect(texts.map((text) => parseValue(text))).toEqual([5, 0.7, true, null, { a: [1.5, 2000] }]);
});

test('a number that JSON would change inside an object is refused', () => {
  for (const number of ['1e400', '9007199254740993', '1e-400']) {
    expect(() => parseValue(`{"s":"\\"1e400","id":[${number}]}`)).toThrow(
      withCode('BAD_OPTION', `${number} to `),
    );
  }
  expect(parseValue('{"id":"9007199254740993"}')).toEqual({ id: '9007199254740993' });
});

test('`as` chooses between text and JSON, also for a file', async () => {
  expect(parseValue('5', 'text')).toBe('5');
  expect(parseValue('"5"', 'json')).toBe('5');
  expect(() => parseValue('five', 'json')).toThrow(withCode('BAD_OPTION', /^value: .*five/));
  const file = join(temporaryFolder(), 'value');
  writeFileSync(file, '{"a":1}\r\n');
  expect(await readValue(undefined, { file })).toBeInstanceOf(Uint8Array);
  expect(await readValue(undefined, { file, as: 'json' })).toEqual({ a: 1 });
  expect(await readValue(undefined, { file, as: 'text' })).toBe('{"a":1}\r\n');
});

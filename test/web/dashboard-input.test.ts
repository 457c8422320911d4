/** How the dashboard reads searches and values, and which tags it offers. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { printable } from '../../src/core/printable.ts';
import { matchesSearch } from '../../web/dashboard/search.ts';
import { tagChoices } from '../../web/dashboard/tag-choices.ts';
import { parseTypedValue } from '../../web/dashboard/typed-value.ts';
import { withCode } from '../support/with-code.ts';

test.for([
  ['version=1.20', true],
  ['version=1.2', false],
  ['sion=1.20', false],
  ['version=', true],
  ['zone=', false],
  ['1.2', true],
  ['  WEB  Version=1.20 ', true],
  ['db version=1.20', false],
  ['owner=Ann Lee web', true],
  ['owner=Ann', false],
  ['a=b', true],
  [String.raw`odd=x\u{202e}`, true],
] as const)('the search %j matches: %s', ([search, isFound]) => {
  const tags = { version: '1.20', owner: 'Ann Lee', odd: 'x\u202E' };
  expect(matchesSearch(search, 'web-1 a=bc', tags)).toBe(isFound);
});

test('a tag with unique values is offered if all of them fit', () => {
  const offered = (length: number) => {
    const items = Array.from({ length }, (_, i) => ({
      tags: { id: `${i}`, zone: `${i % 2}`, app: 'shop' },
    }));
    return tagChoices(items, {}).map(({ key, value }) => `${key}=${value}`);
  };
  expect(offered(3)).toEqual(['id=0', 'id=1', 'id=2', 'zone=0', 'zone=1']);
  expect(offered(11)).toEqual(['zone=0', 'zone=1']);
});

test('every value can be typed as it is shown', async () => {
  const typedBack = (value: unknown) => {
    const json = JSON.stringify(value);
    expect(JSON.stringify(parseTypedValue(printable(json)))).toBe(json);
  };
  ['5', '', '\u202E\u{E0001}', String.raw`\u{202e}`, 1e21].forEach(typedBack);
  await fc.assert(fc.property(fc.jsonValue({ stringUnit: 'binary' }), typedBack));
});

test('text needs no quotes, unless it starts like JSON', () => {
  for (const text of ['hello', '1.10', 'say "hi"']) expect(parseTypedValue(text)).toBe(text);
  for (const text of ['{"a":1,}', ' [1', '"hello', '[9007199254740993]'])
    expect(() => parseTypedValue(text)).toThrow(withCode('VALUE_UNUSABLE'));
});

import { expect, test } from 'vitest';
import { struct } from './msgpack.ts';
import { matchesFilters } from './query-filters.ts';

const member = { name: 'a', tags: { role: 'web-1', long: 'w'.repeat(400) } };
const matches = (Tag: string, Expr: string, type = 1): boolean =>
  matchesFilters([struct(type, { Tag, Expr })], member);

test.each([
  '^(web-1|db)$',
  '(?i)WEB',
  'web\\-1',
  '[[:alpha:]]+-1',
  '\\pL+-\\d\\z',
  '\\Qb-1\\E',
  '',
])('the pattern %s of Go matches', (pattern) => expect(matches('role', pattern)).toBe(true));

test.each(['^db$', '(', '(?=web)', '(w)\\1?'])('%s is no match, or not valid in Go', (pattern) => {
  expect(matches('role', pattern)).toBe(false);
});

test('a missing tag is empty, whatever its name', () => {
  expect([matches('zone', '^$'), matches('constructor', '^$')]).toEqual([true, true]);
});

test('a filter of an unknown type matches no member', () => {
  expect(matches('role', 'web', 2)).toBe(false);
});

test('no pattern takes long', () => {
  expect([matches('long', '^(w+)+x'), matches('long', '^(w+)+$')]).toEqual([false, true]);
  expect(matches('long', 'w{0,1000}'.repeat(100))).toBe(false);
});

import { expect, test } from 'vitest';
import { factsOf, fleet } from '../../../../test/agent/status-facts.ts';
import { findings } from './findings.ts';
import { parseMinimums } from './minimums.ts';
import { summarize } from './summarize.ts';

test('a minimum is a count, for all members or for a tag', () => {
  expect(parseMinimums(['3', ' role = db : 0 ', 'a.io/url=http://x:80,y:2'])).toEqual([
    { tag: null, minimum: 3 },
    { tag: { key: 'role', value: 'db' }, minimum: 0 },
    { tag: { key: 'a.io/url', value: 'http://x:80,y' }, minimum: 2 },
  ]);
});

test.each([
  ['', 'has no count'],
  ['role=db', 'has no count'],
  ['role=db:', 'has no count'],
  ['-1', "isn't a whole number"],
  ['1,500', "isn't a whole number"],
  ['role=db:1.5', "doesn't end in a whole number"],
  ['9'.repeat(20), 'is too large'],
  ['db:1', 'has no key=value tag'],
  ['=db:1', 'has no key=value tag'],
  ['3,role=db:1', 'has several tags or minimums'],
  ['role=db,zone=a:1', 'has several tags or minimums'],
])('"%s" %s', (text, problem) => {
  expect(() => parseMinimums(['1', text])).toThrow(`expect: "${text}" ${problem}`);
});

test('the number and length of minimums are bounded, and an error stays printable', () => {
  expect(() => parseMinimums(Array.from({ length: 101 }, () => '1'))).toThrow('at most 100');
  expect(() => parseMinimums([`a=${'宽'.repeat(1000)}:1`])).toThrow('limit of 8000 bytes');
  expect(() => parseMinimums([`\u001B[2J${'x'.repeat(1000)}`])).toThrow(/^\P{Cc}{1,120}$/u);
});

const textsOf = (texts: string[], language?: 'zh'): string[] =>
  findings(summarize(factsOf(fleet(4), { minimums: parseMinimums(texts) })), language).map(
    ({ level, text }) => `${level}: ${text}`,
  );

test('each minimum that is not met is a finding, up to a screenful', () => {
  expect(textsOf(['5', 'role=db:1', 'constructor=x:1'])).toEqual([
    'failing: Expected at least 5 members, but only 4 are running.',
    'failing: Expected at least 1 member with constructor=x, but none is running.',
  ]);
  expect(textsOf(['role=db:2'], 'zh')).toEqual([
    'failing: 预期 role=db 的成员至少有 2 个，但只有 1 个在运行。',
  ]);
  expect(textsOf(['5', '6', '7', '8', '9']).slice(3)).toEqual([
    'failing: 2 more minimums are not met.',
  ]);
  expect(textsOf(['4', 'role=db:1'])).toEqual([
    'ok: All 4 members are alive.',
    'info: The 2 expected minimums are met.',
  ]);
});

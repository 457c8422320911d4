import { expect, test } from 'vitest';
import { factsOf, fleet, NOW } from '../../../test/agent/status-facts.ts';
import { summarize } from '../../agent/client/status/summarize.ts';
import { statusLines } from './status-text.ts';
import { widthOf } from './width.ts';

const linesOf = (facts: ReturnType<typeof factsOf>, layout = {}) =>
  statusLines(summarize(facts), { language: 'en', rows: 22, columns: 80, ...layout }).map((line) =>
    line.map(({ text }) => text).join(''),
  );
const crashes = Array.from({ length: 10 }, () => ({ at: NOW - 5000, tags: {}, isTimeout: false }));

test('a lost zone, a lost service and a crash loop', () => {
  const members = fleet(1001, ({ zone }) => (zone === 'c' ? { status: 'dead' } : {}));
  const instances = [{ service: 'billing', member: 'm2', isHealthy: true }];
  const facts = factsOf(members, { instances, failures: new Map([['m0', crashes]]) });
  expect(linesOf(facts).join('\n')).toMatchInlineSnapshot(`
    "✗ 333 of 1,001 members failed 40 s ago: all members with zone=c.

                      alive  suspect     dead
    all members         668        –      333
    zone=a              334        –        –
    zone=b              334        –        –
    zone=c                0        –      333
    version=1           401        –      200
    version=2           267        –      133
    role=api            167        –       83
    role=db             167        –       83
    role=web            168        –       83
    role=worker         166        –       84
    env=production      668        –      333
    … 2 more tags: see --json

    ✗ billing has no healthy instance (1 lost).
    ! m0 has failed 10 times in the last hour, most recently 5 s ago."
  `);
});

test('members without tags', () => {
  const members = fleet(5, (_, i) => ({ tags: {}, status: i < 2 ? 'dead' : 'alive' }));
  expect(linesOf(factsOf(members, { historyFrom: NOW - 2000 })).join('\n')).toMatchInlineSnapshot(`
    "✗ 2 of 5 members failed 40 s ago: m0, m1.

                   alive  suspect     dead
    all members        3        –        2

    · Crashes and restarts under the same name are only known for the last 2 s."
  `);
});

test.each([
  ['en', 22, 80],
  ['zh', 22, 80],
  ['en', 10, 40],
])('100 long tags with escape codes fit the screen: %s, %i × %i', (language, rows, columns) => {
  const long = `\u001B[2J\n${'宽'.repeat(100)}`;
  const members = fleet(200, (_, i) => ({
    name: long + i,
    status: ['dead', 'suspect', 'left', 'alive'][i % 4],
    tags: Object.fromEntries(
      Array.from({ length: 100 }, (_, k) => [long + k, long + (i % (k + 1))]),
    ),
  }));
  const instances = members.map(({ name }) => ({ service: name, member: name, isHealthy: false }));
  const failures = new Map(members.map(({ name }) => [name, crashes]));
  const lines = linesOf(factsOf(members, { instances, failures }), { language, rows, columns });
  expect(lines[0]).toMatch(/^✗.*50/);
  expect(lines.length).toBeLessThanOrEqual(rows);
  expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(columns);
  expect(lines.join('')).not.toMatch(/\p{Cc}/u);
});

import { expect, test } from 'vitest';
import type { LockReport } from '../../agent/client/messages.ts';
import { lockLines, waitText } from './lock-text.ts';
import { paint, paletteOf } from './paint.ts';
import { widthOf } from './width.ts';

const NOTHING = { voters: [], blockers: [], held: 0, waiting: 0, locks: null };
const linesOf = (report: LockReport, columns = 80): string[] =>
  lockLines(report, columns).map((line) => paint(line, paletteOf(1, {})));

test('rows fit the terminal, keep their token and number of waiters, and names stay text', () => {
  const token = 1_798_332_000_000_001;
  const waiters = Array.from({ length: 120 }, (_, i) => `web-${i}`);
  const locks = [
    { name: '报告'.repeat(20), holder: 'h'.repeat(100), token, waiters },
    { name: '\u001B[2J\n', holder: '1.10', token, waiters: [] },
  ];
  const report: LockReport = { ...NOTHING, state: 'ready', leader: 'a', voters: ['a'], locks };
  const lines = linesOf(report);
  expect(Math.max(...lines.map(widthOf))).toBe(80);
  expect(lines.join('')).not.toMatch(/\p{Cc}/u);
  expect(lines.at(-2)).toMatch(new RegExp(` 1\\.10 +${token}  -$`));
  expect(lines.at(-1)).toContain(`${token}  120`);
  expect(linesOf(report, Infinity).at(-1)).toMatch(/^(报告){20} +h{100} .* web-119$/);
});

test('each blocker is named once, up to a limit', () => {
  const blockers = Array.from({ length: 12 }, (_, i) => ({ address: `h:${i}`, reason: 'is mute' }));
  const report: LockReport = { ...NOTHING, state: 'blocked', why: 'h:0 is mute', blockers };
  const text = linesOf(report).join('\n');
  expect(text.match(/h:\d+ is mute/g)).toHaveLength(10);
  expect(text).toContain('2 more');
  expect(waitText('x', report)).toMatch(/"x": h:0 is mute.* 11 more/);
  expect(linesOf({ ...report, why: 'DNS fails' })[0]).toContain('DNS fails');
});

test('a referee is named in each state', () => {
  for (const state of ['ready', 'blocked'] as const) {
    expect(linesOf({ ...NOTHING, state, referee: true })[1]).toMatch(/^referee +chooses/);
    expect(linesOf({ ...NOTHING, state })).toHaveLength(1);
  }
});

test('of many locks, a terminal shows those with waiters, and a pipe gets all', () => {
  const locks = Array.from({ length: 1000 }, (_, i) => {
    return { name: `order/${i}`, holder: 'a', token: 1, waiters: i === 999 ? ['b'] : [] };
  });
  const report: LockReport = { ...NOTHING, state: 'ready', locks };
  expect(linesOf(report).slice(-2).join('\n')).toMatch(/^order\/999 .* 1: b\nand 800 more/);
  expect(linesOf(report, Infinity)).toHaveLength(1003);
});

import { expect, test } from 'vitest';
import type { ListedMember } from '../../entries/client.ts';
import { memberScreen } from './member-screen.ts';
import { paint, paletteOf } from './paint.ts';

const members: ListedMember[] = ['a', 'b', 'c', 'd'].map((name) => ({
  name,
  address: '10.0.0.4:7946',
  nodeId: name,
  status: name === 'c' ? 'dead' : 'alive',
  tags: {},
  quality: 'sound',
  streams: 'yes',
  start: 0,
  counter: 0,
  rttMs: null,
  since: null,
}));

function linesOf(rows: number, problem?: string): string[] {
  const screen = { members, problem, now: 0, rows, columns: 80 };
  return memberScreen(screen).map((line) => paint(line, paletteOf(1, {})).trimEnd());
}

test('the screen shows totals and as many members as fit', () => {
  const full = linesOf(7);
  expect(full).toHaveLength(7);
  expect(full[0]).toMatch(/^\d\d:\d\d:\d\d {2}4 members: 3 alive, 1 dead$/);
  expect(full.at(-1)).toMatch(/^✓ {2}d/);
  const cut = linesOf(6, 'no agent answers');
  expect(cut[1]).toBe('out of date, retrying: no agent answers');
  expect(cut.slice(-3)).toEqual([
    expect.stringMatching(/^✗ {2}c/),
    expect.stringMatching(/^✓ {2}a/),
    '… 2 more: filter with --tag or --status',
  ]);
});

test('a long problem is wrapped', () => {
  const lines = linesOf(7, 'no agent answers at http://127.0.0.1:21000: it is not running');
  expect(lines).toHaveLength(7);
  expect(lines[2]).toBe('running');
});

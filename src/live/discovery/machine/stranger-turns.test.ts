import { expect, test } from 'vitest';
import type { ProcessEntry } from './process-files.ts';
import { StrangerTurns } from './stranger-turns.ts';

/** Newest first, with their age rank as id. The oldest is a guest. */
function entries(count: number): ProcessEntry[] {
  const entry = (i: number) => ({ id: `${i}`, writtenMs: i, isGuest: i === 0 || undefined });
  return Array.from({ length: count }, (_, i) => entry(i) as ProcessEntry).toReversed();
}

/** The ids that four turns contact. */
function turnsOf(strangers: ProcessEntry[], hasMembers: boolean): string[][] {
  const turns = new StrangerTurns();
  return Array.from({ length: 4 }, () => {
    const ids = turns.toContact(strangers, hasMembers).map(({ id }) => id);
    for (let i = 0; i < 5; i++) turns.countCheck();
    return ids;
  });
}

test('a few strangers are all contacted', () => {
  expect(turnsOf(entries(8), false).map(({ length }) => length)).toEqual([8, 8, 8, 8]);
});

test('a process that is alone starts with the three oldest, and doubles their number', () => {
  const turns = turnsOf(entries(20), false);
  expect(turns[0]).toEqual(['1', '2', '3']);
  expect(turns.map(({ length }) => length)).toEqual([3, 6, 12, 20]);
});

test('a member contacts three at a time, and reaches all', () => {
  const turns = turnsOf(entries(12), true);
  expect([turns[3]!.length, new Set(turns.flat()).size]).toEqual([3, 12]);
});

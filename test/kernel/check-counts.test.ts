import { expect, test } from 'vitest';
import { lossesOf, NO_LOSSES } from './check-counts.ts';

/** @param steps each a process id and its lines, such as `1: holds, reads 0` */
function check(...steps: string[]): ReturnType<typeof lossesOf> {
  const lines = steps.flatMap((step) => {
    const [pid, texts = ''] = step.split(': ');
    return texts.split(', ').map((text) => ({ pid: Number(pid), text }));
  });
  return lossesOf(lines.map((line, atMs) => ({ ...line, atMs })));
}

const FIRST = '1: holds, reads 0, resolves';

test.for([0, 1])('a rejected write may be lost or appear: the next holder reads %i', (read) => {
  const rejected = '1: holds, reads 0, rejects with LOCK_LOST';
  expect(check(rejected, `2: holds, reads ${read}, resolves`)).toEqual(NO_LOSSES);
});

test('a read below a resolved write is stale, even if its call rejects', () => {
  expect(check(FIRST, '2: holds, reads 0, rejects with LOCK_LOST').staleReads).toHaveLength(1);
});

test('a paused holder may read an old value only if its call rejects', () => {
  const paused = '2: gets SIGSTOP, holds, reads 0';
  expect(check(FIRST, paused, '2: rejects with LOCK_LOST')).toEqual(NO_LOSSES);
  expect(check(FIRST, paused, '2: resolves').staleReads).toHaveLength(1);
});

test('overlapping calls must not both resolve with the same value', () => {
  expect(check('2: holds, reads 0', FIRST, '2: resolves').repeatedWrites).toHaveLength(1);
});

import { expect, test } from 'vitest';
import { askInTurn } from './ask-in-turn.ts';
import type { ObservedMember } from './observed-member.ts';

const given = [
  { host: '127.0.0.1', port: 1 },
  { host: '127.0.0.1', port: 2 },
];

function member(port: number, status: ObservedMember['status']): ObservedMember {
  return { name: `n${port}`, address: `127.0.0.1:${port}`, status, tags: {} };
}

test('live members replace the given nodes, within the time of one reading', async () => {
  const asked: number[] = [];
  const members = [member(3, 'dead'), member(4, 'alive'), member(5, 'alive')];
  const answer = askInTurn(given, members, 8000, async ({ port }, timeoutMs) => {
    asked.push(port, Math.round(timeoutMs / 1000));
    if (port === 5) return 'answer';
    throw new Error(`${port} is silent`);
  });
  await expect(answer).resolves.toBe('answer');
  expect(asked).toEqual([1, 4, 2, 4, 4, 4, 5, 8]);
});

test('if none answers, the error of the first node says why', async () => {
  const answer = askInTurn(given, [], 8000, async ({ port }) => {
    throw new Error(`${port} is silent`);
  });
  await expect(answer).rejects.toThrow('1 is silent');
});

import { expect, test } from 'vitest';
import { QueryProgress } from './query-progress.ts';

test('each member counts once, with its last reply', () => {
  const asked = new QueryProgress(['a', 'b', 'c'], Infinity);
  expect(asked.applyReply('a', 'acknowledged')).toBe('new');
  expect(asked.applyReply('a', 'acknowledged')).toBe('known');
  expect(asked.silentMembers).toEqual(['b', 'c']);
  expect(asked.applyReply('a', 'answered')).toBe('new');
  expect(asked.applyReply('a', 'failed')).toBe('known');
  expect(asked.applyReply('b', 'no-handler')).toBe('new');
  expect(asked.applyReply('b', 'acknowledged')).toBe('known');
  expect(asked.endReason).toBeUndefined();
  expect(asked.applyReply('c', 'busy')).toBe('new');
  expect(asked.endReason).toBe('complete');
  expect(asked.counts).toEqual({
    asked: 3,
    acknowledged: 3,
    answered: 1,
    refused: { failed: 0, 'no-handler': 1, busy: 1, 'too-large': 0 },
  });
});

test('replies of members that were not asked do not count', () => {
  const asked = new QueryProgress(['a'], Infinity);
  expect(asked.applyReply('b', 'answered')).toBe('not-asked');
  expect(asked.counts.answered).toBe(0);
});

test('a query does not wait for lost members, but their replies count', () => {
  const asked = new QueryProgress(['a', 'b'], Infinity);
  asked.applyReply('a', 'answered');
  asked.markLost('a');
  asked.markLost('stranger');
  expect(asked.endReason).toBeUndefined();
  asked.markLost('b');
  expect(asked.endReason).toBe('complete');
  expect(asked.applyReply('b', 'acknowledged')).toBe('new');
  expect(asked.endReason).toBeUndefined();
  asked.markLost('b');
  expect(asked.applyReply('b', 'answered')).toBe('new');
  expect(asked.endReason).toBe('complete');
  expect(asked.counts).toMatchObject({ acknowledged: 2, answered: 2 });
});

test('a query ends with enough answers, or at once if it is for no member', () => {
  const asked = new QueryProgress(['a', 'b', 'c'], 2);
  asked.applyReply('a', 'answered');
  asked.applyReply('b', 'failed');
  expect(asked.endReason).toBeUndefined();
  asked.applyReply('c', 'answered');
  expect(asked.endReason).toBe('enough');
  expect(new QueryProgress([], 1).endReason).toBe('complete');
});

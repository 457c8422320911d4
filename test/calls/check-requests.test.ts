import { expect, test } from 'vitest';
import type { Entry } from '../recipes/history.ts';
import { NO_VIOLATIONS, violationsOf } from './check-requests.ts';

const OBSERVERS = [1, 2];
const entry = (pid: number, text: string): Entry => ({ atMs: 0, pid, text });
const COMPLETE = [
  ...['issues 7', 'starts 7', 'serves 7', 'answered 7 1'].map((text) => entry(3, text)),
  ...['sees-event 7', 'sees-write 7', 'sees-lock 7'].flatMap((text) =>
    OBSERVERS.map((pid) => entry(pid, text)),
  ),
];

test('a complete request passes', () => {
  expect(violationsOf(COMPLETE, OBSERVERS)).toEqual(NO_VIOLATIONS);
});

test('a failure is reported', () => {
  const entries = [...COMPLETE, entry(3, 'fails 7 SEND_TIMEOUT')];
  expect(violationsOf(entries, OBSERVERS)).toEqual({ ...NO_VIOLATIONS, failed: ['7'] });
});

test.for([
  ['result', 'answered'],
  ['handlerRun', 'starts'],
  ['nestedCall', 'serves'],
  ['event', 'sees-event'],
  ['write', 'sees-write'],
  ['lock', 'sees-lock'],
] as const)('a missing, repeated or unrequested %s is reported', ([rule, verb]) => {
  const line = COMPLETE.findLast(({ text }) => text.startsWith(verb))!;
  const check = (entries: Entry[]) => violationsOf(entries, OBSERVERS);
  const expected = (id: string) => ({ ...NO_VIOLATIONS, [rule]: [id] });
  expect(check(COMPLETE.filter((other) => other !== line))).toEqual(expected('7'));
  expect(check([...COMPLETE, line])).toEqual(expected('7'));
  expect(check([...COMPLETE, entry(line.pid, `${verb} 8`)])).toEqual(expected('8'));
});

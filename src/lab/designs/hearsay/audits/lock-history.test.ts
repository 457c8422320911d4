import { expect, test } from 'vitest';
import { LockHistory } from './lock-history.ts';

function setUp() {
  const broken: string[] = [];
  const history = new LockHistory((what) => broken.push(what));
  const [a, b] = [
    { name: 'a', isRunning: true },
    { name: 'b', isRunning: true },
  ];
  return { broken, history, a, b };
}

test('a lock has one holder at a time, and its tokens rise', () => {
  const { broken, history, a, b } = setUp();
  history.endGrant(history.addGrant(a, 'x', 5));
  history.addGrant(b, 'x', 6);
  history.addGrant(a, 'y', 1);
  expect(broken).toEqual([]);
  history.addGrant(a, 'x', 6);
  expect(broken).toEqual(['two-holders', 'token-fell']);
});

test.each([
  [true, []],
  [false, ['two-holders']],
])('a paused holder must know of its loss when it continues (knows: %s)', (knows, expected) => {
  const { broken, history, a, b } = setUp();
  const first = history.addGrant(a, 'x', 1);
  a.isRunning = false;
  history.endGrant(history.addGrant(b, 'x', 2));
  a.isRunning = true;
  if (knows) history.endGrant(first);
  history.checkResumed(a);
  expect(broken).toEqual(expected);
});

test.each([
  [true, []],
  [false, ['two-holders']],
])('a throttled holder is only excused while it is stalled (stalled: %s)', (stalls, expected) => {
  const { broken, history, a, b } = setUp();
  history.addGrant(a, 'x', 1, () => stalls);
  history.addGrant(b, 'x', 2);
  expect(broken).toEqual(expected);
});

test('a job runs once', () => {
  const { broken, history, a } = setUp();
  for (const key of ['x', 'y', 'x']) history.addRun(a, key);
  expect(broken).toEqual(['job-twice']);
});

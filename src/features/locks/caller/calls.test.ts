import { expect, test } from 'vitest';
import type { LockEnv } from '../contract/env.ts';
import { Calls } from './calls.ts';

const WRITES = { term: 1, position: 0 };

function granted(leaseMs: number | undefined, sentMs: number, coveredMs: number, now: number) {
  const events: string[] = [];
  const env = { now, emit: ({ type }: { type: string }) => void events.push(type) };
  const calls = new Calls();
  const lock = calls.addLock(0, { id: 7, names: ['x'], leaseMs });
  calls.grant(env as LockEnv, lock, 1, { sentMs, coveredMs }, WRITES);
  return { calls, events, env };
}

test.each([
  [undefined, 10_000, 9000], // The claim ends first.
  [1000, 2500, 2300],
  [30_000, 31_500, 30_500], // A long claim is longer than its lease.
])('a lease of %s ms ends with its claim, or by itself', (leaseMs, endMs, abortMs) => {
  const { calls } = granted(leaseMs, 1500, 0, 1500);
  expect([calls.endMsOf(7), calls.abortMsOf(7)]).toEqual([endMs, abortMs]);
});

test('a grant that comes too late starts no lease', () => {
  expect(granted(undefined, 0, 0, 8999).events).toEqual(['lock-granted']);
  expect(granted(undefined, 0, 0, 9000).events).toEqual([]);
});

test('a lost lease is never renewed', () => {
  const { calls, env, events } = granted(undefined, 0, 0, 0);
  env.now = 9000;
  calls.checkLeases(env as LockEnv);
  calls.renew({ sentMs: 9000, coveredMs: 9000 });
  expect([events, calls.endMsOf(7)]).toEqual([['lock-granted', 'lock-lost'], 10_000]);
});

test('a jump of the wall clock counts as a pause, also for replies that were on their way', () => {
  const { calls, env, events } = granted(undefined, 0, 0, 0);
  const checkAt = (now: number, leadMs: number): number =>
    calls.checkLeases({ ...env, now, wallMs: now + leadMs } as LockEnv);
  expect([checkAt(1000, 0), checkAt(1001, -60_000), checkAt(1002, -57_000)]).toEqual([
    9000, 9000, 6000,
  ]);
  calls.renew({ sentMs: 1000, coveredMs: 1000 });
  expect(calls.endMsOf(7)).toBe(8000);
  calls.renew({ sentMs: 1500, coveredMs: 1500 });
  expect(calls.endMsOf(7)).toBe(11_500);

  checkAt(1900, -57_000);
  checkAt(2000, 0);
  const waiter = calls.addLock(0, { id: 8, names: ['y'] });
  calls.grant(
    { ...env, now: 2000 } as LockEnv,
    waiter,
    2,
    { sentMs: 1900, coveredMs: 1900 },
    WRITES,
  );
  expect(events).toEqual(['lock-granted', 'lock-lost']);
});

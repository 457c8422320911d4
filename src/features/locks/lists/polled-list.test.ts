import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EXPIRY_MS_MIN, POLL_MS, PolledList } from './polled-list.ts';

const OWN = '10.0.0.1:7946';

test('a process counts as unlisted before its entry expires, also with wrong clocks', async () => {
  const expiry = fc.integer({ min: EXPIRY_MS_MIN, max: 3_600_000 });
  await fc.assert(
    fc.property(expiry, fc.integer({ min: 0, max: 5000 }), (expiryMs, replyMs) => {
      const list = new PolledList({ now: () => replyMs, staleMs: 0, expiryMs });
      list.handleRenewal(0);
      // The own clock is slow. The source stores at once, and its clock is fast and steps.
      const stopsMs = (replyMs + list.listedForMs()) / 0.99;
      expect(stopsMs).toBeLessThan((expiryMs - 3000) / 1.01);
      expect(stopsMs).toBeGreaterThan(2 * POLL_MS);
    }),
  );
});

test('a list is never older than the wait before a founding allows', () => {
  let now = 0;
  const list = new PolledList({ now: () => now, staleMs: 30_000, expiryMs: undefined });
  list.handleList(0, [OWN], OWN);
  now = list.settleMs - 2000 - 30_000;
  expect(list.addresses()).toEqual([OWN]);
  now++;
  expect(list.addresses()).toEqual([]);
});

test('replies that are overtaken change nothing, and a new address ends the entry', () => {
  const list = new PolledList({ now: () => 3000, staleMs: 0, expiryMs: 30_000 });
  expect(list.mayVote).toBe(false);
  list.handleRenewal(2000);
  list.handleList(2000, [OWN], OWN);
  list.handleRenewal(0);
  list.handleList(0, [], OWN);
  expect([list.listedForMs(), list.addresses(), list.mayVote]).toEqual([24_100, [OWN], true]);
  list.forgetEntry();
  expect([list.listedForMs(), list.mayVote]).toEqual([0, false]);
});

test('processes that follow each other at an address count as one', () => {
  const list = new PolledList({ now: () => 0, staleMs: 0, expiryMs: 30_000 });
  const read = (...versions: number[]): number => {
    list.handleEntries(versions.map((v, i) => ({ id: `${i}`, address: OWN, version: `${v}` })));
    return list.runningAt(OWN);
  };
  expect([read(1), read(2), read(3, 1), read(3, 2), read(4, 3)]).toEqual([0, 1, 1, 1, 2]);
});

import { expect, test } from 'vitest';
import type { Contact, Contacts } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { Freshness, TICK_MS } from './freshness.ts';
import type { History } from './history.ts';

/** Time for which the first call of a lone node waits after a pause of 8 s. */
function heldMs({ listAgeMs, readMs }: { listAgeMs: number; readMs: number }): number {
  const envAt = (now: number) => ({ now, wallMs: now, emit() {} }) as unknown as CacheEnv;
  const node = {
    self: { syncedMs: 0, state: 'responsive' } as Contact,
    listedMs: 60_000 - listAgeMs,
    missing: [],
    awaited: () => [],
    sharesCaches: () => true,
    sendSync() {},
    dropAll() {},
    age() {},
  };
  const freshness = new Freshness(node, { list: [] } as unknown as Contacts, {} as History);
  const tick = (now: number): void => {
    freshness.handleTick(envAt(now));
    freshness.check(envAt(now));
  };
  for (let now = 59_000; now <= 60_000; now += TICK_MS) tick(now);
  let ranMs = Infinity;
  freshness.whenCurrent(envAt(68_000), ({ now }) => (ranMs = now));
  for (let now = 68_000; now <= 78_000; now += TICK_MS) {
    if (now >= 68_000 + readMs) node.listedMs = now;
    tick(now);
  }
  return ranMs - 68_000;
}

test.for([
  { list: 'is read at once', listAgeMs: 1500, readMs: 0, ms: 250 },
  { list: 'is slow', listAgeMs: 1500, readMs: 900, ms: 1000 },
  { list: 'does not answer', listAgeMs: 1500, readMs: Infinity, ms: 2000 },
  { list: 'is rarely read', listAgeMs: 15_000, readMs: Infinity, ms: 250 },
])('after a pause, calls wait $ms ms if the list of the processes $list', ({ ms, ...list }) => {
  expect(heldMs(list)).toBe(ms);
});

/** Bugs of the cache that the search has found. */
import { expect, test, vi } from 'vitest';
import { caches, KEYS } from '../../../test/support/world-caches.ts';
import type { Contact, Contacts } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { Freshness } from './freshness.ts';
import type { History } from './history.ts';

test('an owner passes no value on that has expired on its way', async () => {
  const { a, b, settle, slowly, world } = await caches({ ttlMs: 20 });
  for (const key of KEYS) void a.getOrLoad(key, slowly('a', 'old', 100));
  await world.run(50);
  world.apply({ type: 'slow', node: 'a', byMs: 700 });
  await world.run(500);
  const values = await settle(...KEYS.map((key) => b.getOrLoad(key, () => 'new')));
  expect(new Set(values)).toEqual(new Set(['new']));
});

test.for([
  { listAgeMs: 0, calls: 1 },
  { listAgeMs: 8000, calls: 0 },
])('the first call waits only after a pause in the join: $listAgeMs ms', ({ listAgeMs, calls }) => {
  const env = { now: 60_000, wallMs: 60_000, emit() {} } as unknown as CacheEnv;
  const node = {
    self: { syncedMs: 0, state: 'responsive' } as Contact,
    listedMs: env.now - listAgeMs,
    missing: [],
    awaited: () => [],
    sharesCaches: () => true,
    sendSync() {},
    dropAll() {},
    age() {},
  };
  const freshness = new Freshness(node, { list: [] } as unknown as Contacts, {} as History);
  const call = vi.fn<() => void>();
  freshness.whenCurrent(env, call);
  freshness.check(env);
  expect(call).toHaveBeenCalledTimes(calls);
});

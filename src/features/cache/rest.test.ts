import { expect, test } from 'vitest';
import { cacheFleet, caches } from '../../../test/support/world-caches.ts';

test('at rest, caches send only one question a second to each member, and its reply', async () => {
  const { world } = await caches();
  await world.run(10_000);
  const { counters } = world.counts;
  const before = counters.streamMessages;
  await world.run(10_000);
  // Three members ask three others each.
  expect(counters.streamMessages - before).toBe(10 * 3 * 3 * 2);
});

test('a member without the cache is asked by all that have it, for their leases', async () => {
  const { world } = await cacheFleet(16, 14);
  const before = world.counts.counters.streamMessages;
  await world.run(5000);
  expect((world.counts.counters.streamMessages - before) / 5).toBe(2 * 14 * (7 + 2));
});

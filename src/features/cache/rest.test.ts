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

test.for([8, 16, 48])('each of %i idle members sends seven syncs a second', async (size) => {
  const { world } = await cacheFleet(size);
  const before = { ...world.counts.counters };
  await world.run(5000);
  const { bytes, streamMessages } = world.counts.counters;
  expect((streamMessages - before.streamMessages) / size / 5).toBe(2 * 7);
  // Each of the seven replies has one byte per member.
  expect((bytes - before.bytes) / size / 5).toBeLessThan(1550 + 7 * size);
});

test('a member without the cache is asked by all that have it, for their leases', async () => {
  const { world } = await cacheFleet(16, 14);
  const before = world.counts.counters.streamMessages;
  await world.run(5000);
  expect((world.counts.counters.streamMessages - before) / 5).toBe(2 * 14 * (7 + 2));
});

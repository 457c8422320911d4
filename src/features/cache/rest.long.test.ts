import { expect, test } from 'vitest';
import { cacheFleet } from '../../../test/support/world-caches.ts';

test.for([8, 16, 48])('each of %i idle members sends seven syncs a second', async (size) => {
  const { world } = await cacheFleet(size);
  const before = { ...world.counts.counters };
  await world.run(5000);
  const { bytes, streamMessages } = world.counts.counters;
  expect((streamMessages - before.streamMessages) / size / 5).toBe(2 * 7);
  // Each of the seven replies has one byte per member.
  expect((bytes - before.bytes) / size / 5).toBeLessThan(1550 + 7 * size);
});

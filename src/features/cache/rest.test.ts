import { expect, test } from 'vitest';
import { caches } from '../../../test/support/world-caches.ts';

test('at rest, caches send only one question a second to each member, and its reply', async () => {
  const { world } = await caches();
  await world.run(10_000);
  const { counters } = world.counts;
  const before = counters.streamMessages;
  await world.run(10_000);
  // Three members ask three others each.
  expect(counters.streamMessages - before).toBe(10 * 3 * 3 * 2);
});

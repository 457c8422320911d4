import { expect, test } from 'vitest';
import { caches } from '../../../test/support/world-caches.ts';
import type { Message } from '../../membership/messages.ts';

test('at rest, caches send only one question a second to each member, and its reply', async () => {
  const { world } = await caches();
  await world.run(10_000);
  let batches = 0;
  (world.counts as any).observeMessages({
    handleSend(message) {
      if ((message as Message).type === 'channel-batch') batches++;
    },
    handleReceipt() {},
  });
  await world.run(10_000);
  // Three members ask three others each.
  expect(batches).toBe(10 * 3 * 3 * 2);
});

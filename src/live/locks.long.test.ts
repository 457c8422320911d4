import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { joinForTest } from '../../test/live/join-for-test.ts';
import { SILENT } from '../core/logger.ts';
import { LEASE_MS } from '../features/locks/contract/limits.ts';

test('a holder learns of its loss with the first timers after a pause', async () => {
  const node = await joinForTest({ cluster: randomUUID(), oneMachine: true, logger: SILENT });
  const held = node.lock('x', async ({ signal }) => {
    await setTimeout(300);
    // Node.js runs overdue timers of one delay together, so no timer of the node has this delay.
    const nextStep = setTimeout(4321);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LEASE_MS);
    await nextStep;
    return signal.reason;
  });
  await expect(held).rejects.toMatchObject({ code: 'LOCK_LOST', result: { code: 'LOCK_LOST' } });
});

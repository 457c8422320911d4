import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { StallTimer } from './stall-timer.ts';

test('a blocked event loop does not use up the limit', async () => {
  const onStall = vi.fn<() => void>();
  const timer = new StallTimer(50, onStall);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  await sleep(1);
  expect(onStall).not.toHaveBeenCalled();
  await vi.waitFor(() => expect(onStall).toHaveBeenCalledOnce(), 10_000);
  timer.cancel();
});

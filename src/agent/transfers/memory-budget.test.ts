import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { MemoryBudget } from './memory-budget.ts';

const MIB = 2 ** 20;
beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A response with unsent bytes. */
function exchange(writableLength = 1) {
  const socket = { bytesRead: 0, bytesWritten: 0 };
  const response = Object.assign(new EventEmitter(), {
    req: { complete: true, socket },
    writableLength,
    destroyed: false,
    destroy() {
      response.destroyed = true;
      queueMicrotask(() => response.emit('close'));
    },
  });
  return response as typeof response & ServerResponse;
}

test('any number of large requests leaves room for smaller ones', () => {
  const budget = new MemoryBudget(48 * MIB);
  const admitted = (mib: number): number => {
    let count = 0;
    expect(() => {
      for (; ; count++) budget.take(exchange(), mib * MIB);
    }).toThrow(/48 MiB/);
    return count;
  };
  expect([100, 8, 1, 0.1].map(admitted)).toEqual([1, 2, 7, 9]);
  expect(() => budget.take(exchange(), 16_000)).not.toThrow();
});

test('a request waits for room, and gives up after 10 s', async () => {
  const budget = new MemoryBudget(48 * MIB);
  const [working, second] = [exchange(0), exchange(0)];
  await budget.reserve(working, 32 * MIB);
  const waits = [second, exchange()].map(async (one) => budget.reserve(one, 32 * MIB));
  const outcomes = Promise.allSettled(waits);
  await vi.advanceTimersByTimeAsync(5000);
  expect(working.destroyed).toBe(false);
  working.destroy();
  await vi.advanceTimersByTimeAsync(5000);
  const refused = { reason: { code: 'TOO_MANY_REQUESTS' } };
  expect(await outcomes).toMatchObject([{ status: 'fulfilled' }, refused]);
  second.destroy();
  await vi.advanceTimersByTimeAsync(500);
  expect([budget.freeBytes, vi.getTimerCount()]).toEqual([48 * MIB, 0]);
});

test('the largest request fits beside a few open calls', () => {
  const budget = new MemoryBudget(48 * MIB);
  for (let i = 0; i < 5; i++) budget.take(exchange(0), 2 * MIB);
  expect(() => budget.take(exchange(), 64 * MIB)).not.toThrow();
});

test('only so many bodies wait', async () => {
  const budget = new MemoryBudget(MIB);
  budget.take(exchange(0), MIB);
  let refused = 0;
  for (let i = 0; i < 100; i++) {
    const upload = exchange(0);
    upload.req.complete = false;
    budget.reserve(upload, MIB).catch(() => refused++);
  }
  await vi.advanceTimersByTimeAsync(0);
  expect(refused).toBe(36);
});

test('a stalled client is cut off once another needs its room, and a slow one is not', async () => {
  const budget = new MemoryBudget(48 * MIB);
  const [slow, stalled] = [exchange(), exchange()];
  for (const one of [slow, stalled]) budget.take(one, 16 * MIB);
  setInterval(() => (slow.req.socket.bytesWritten += 50_000), 1000);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(stalled.destroyed).toBe(false);
  await budget.reserve(exchange(), 16 * MIB);
  expect([slow.destroyed, stalled.destroyed]).toEqual([false, true]);
});

test('results that cannot be refused replace the unread ones', () => {
  const budget = new MemoryBudget(4 * MIB);
  const all = Array.from({ length: 10 }, () => exchange());
  for (const one of all) budget.force(one, MIB);
  expect(all.findIndex(({ destroyed }) => !destroyed)).toBe(6);
  expect(budget.freeBytes).toBe(0);
});

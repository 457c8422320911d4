import { afterEach, expect, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { createThrottlerStorage } from './throttler-storage.ts';

afterEach(() => void vi.useRealTimers());

async function twoStorages() {
  const { nodes, settle } = await worldCluster(['a', 'b']);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'], now: 0 });
  const storages = [nodes.a, nodes.b].map((node) => createThrottlerStorage(node));
  /** Sends a request to each storage. Returns the seconds of their blocks, or error codes. */
  const hit = async (limit: number, blockMs: number, name = 'short', ttl = 10_000) => {
    const calls = storages.map(
      async (storage) =>
        (await storage.increment('ada', ttl, limit, blockMs, name)).timeToBlockExpire,
    );
    return (await settle(...calls)).sort((x, y) => Number(x) - Number(y));
  };
  return { storages, nodes, settle, hit };
}

test.each(['a', 'b'] as const)('a block outlasts its window, and the process %s', async (name) => {
  const { storages, nodes, settle, hit } = await twoStorages();
  expect(await hit(1, 60_000)).toEqual([0, 60]);
  expect(await hit(2, 60_000, 'long')).toEqual([0, 0]);
  await settle(nodes[name].leave());
  storages.splice(name === 'a' ? 0 : 1, 1);
  vi.setSystemTime(59_000);
  expect(await hit(1, 60_000)).toEqual([1]);
  vi.setSystemTime(60_000);
  expect(await hit(1, 60_000)).toEqual([0]);
});

test('without a block, a client waits for the end of its window', async () => {
  const { hit } = await twoStorages();
  await hit(3, 0);
  vi.setSystemTime(4000);
  expect(await hit(3, 0)).toEqual([0, 6]);
});

test('a limit may be 0 or infinite, and wrong numbers fail the request', async () => {
  const { hit } = await twoStorages();
  expect(await hit(0, 1000, 'none')).toEqual([1, 1]);
  expect(await hit(Infinity, 1000)).toEqual([0, 0]);
  expect(await hit(NaN, 1000)).toContain('BAD_OPTION');
  expect(await hit(1, 1000, 'short', NaN)).toContain('BAD_OPTION');
});

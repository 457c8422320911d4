import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { createStore, type RateLimitStoreOptions } from './index.ts';

const KEY = 'hearsay/rate-limit/default';
afterEach(() => void vi.useRealTimers());

async function twoStores(options?: RateLimitStoreOptions) {
  const { world, nodes, settle } = await worldCluster(['a', 'b', 'c']);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'], now: 0 });
  const fast = { ...options, exact: false } as const;
  const [a, b] = [createStore(nodes.a, fast), createStore(nodes.b, fast)];
  /** Lets the membership settle, then the stores send once. Returns their hits of `ada`. */
  const sync = async () => {
    await world.run(60_000);
    await Promise.all([world.run(1000), Promise.resolve(vi.advanceTimersByTime(100))]);
    return [a, b].map((store) => store.get('ada')?.totalHits);
  };
  await sync();
  return { world, nodes, settle, a, b, sync };
}

test('shares increments, decrements and concurrent resets until the window ends', async () => {
  const { a, b, sync } = await twoStores();
  for (const store of [a, a, b]) store.increment('ada');
  expect(await sync()).toEqual([3, 3]);
  for (const store of [b, b]) store.decrement('ada');
  expect(await sync()).toEqual([2, 2]);
  for (const store of [a, b]) store.resetKey('ada');
  expect(b.increment('ada')).toEqual({ totalHits: 1, resetTime: new Date(60_000) });
  expect(await sync()).toEqual([1, 1]);
  vi.setSystemTime(60_000);
  expect(await sync()).toEqual([undefined, undefined]);
});

test('counts on both sides of a partition, and adds the counts afterwards', async () => {
  const { world, a, b, sync } = await twoStores();
  a.increment('ada');
  await sync();
  world.partition([['a']]);
  for (const store of [a, b, b]) store.increment('ada');
  expect(await sync()).toEqual([2, 3]);
  world.heal();
  expect(await sync()).toEqual([4, 4]);
});

test('a flood of keys is bounded, and neither evicts nor delays a frequent client', async () => {
  const { a, b, sync } = await twoStores({ countersMax: 5000 });
  const keys = Array.from({ length: 20_000 }, (_, i) => `client-${i}`);
  for (const key of ['ada', 'ada', ...keys, 'ada']) a.increment(key);
  expect(await sync()).toEqual([3, 3]);
  expect(keys.filter((key) => a.get(key)).length).toBeLessThan(5000);
  expect(keys.filter((key) => b.get(key))).toHaveLength(999);
});

test('repeats a batch until the clock of the receiver has reached its window', async () => {
  const { world, a, b, sync } = await twoStores();
  vi.setSystemTime(60_000);
  a.increment('ada');
  const running = world.run(1000);
  vi.advanceTimersByTime(100).setSystemTime(59_000);
  await running;
  vi.setSystemTime(60_200);
  expect(b.get('ada')).toBeUndefined();
  expect(await sync()).toEqual([1, 1]);
});

test('shutdown sends the last hits', async () => {
  const { a, sync } = await twoStores();
  a.increment('ada');
  a.shutdown();
  expect(await sync()).toEqual([1, 1]);
});

test('ignores garbage and explains misuse', async () => {
  const { nodes, settle } = await twoStores();
  const garbage = [null, new Uint8Array(9), { windowMs: 60_000, endMs: 60_000, clients: [{}] }];
  const results = await settle(...garbage.map((payload) => nodes.c.send('a', KEY, payload)));
  expect(results).toEqual([true, true, true]);
  expect(() => createStore(nodes.a, { exact: false })).toThrow(withCode('HANDLER_TAKEN', '"name"'));
  expect(() => createStore(nodes.c, { syncMs: 2 ** 31 })).toThrow(withCode('BAD_OPTION', 'syncMs'));
  expect(() => createStore(nodes.c, { countersMax: 0 })).toThrow(
    withCode('BAD_OPTION', 'countersMax'),
  );
});

test('a window may be text, and a wrong one fails each request', async () => {
  const { a } = await twoStores();
  a.init({ windowMs: '900000' });
  expect(a.increment('ada').resetTime).toEqual(new Date(900_000));
  for (const windowMs of ['15m', '', 0, NaN, Infinity]) {
    expect(() => a.init({ windowMs })).toThrow(withCode('BAD_OPTION', 'windowMs'));
    expect(() => a.increment('ada')).toThrow(withCode('BAD_OPTION', 'windowMs'));
  }
});

test('counts wait for the window of a store, and another window is reported once', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const { a, b, sync } = await twoStores();
  a.init({ windowMs: 900_000 });
  a.increment('ada');
  await sync();
  b.init({ windowMs: 900_000 });
  expect(await sync()).toEqual([1, 1]);
  b.init({ windowMs: 1000 });
  for (const hits of [2, 3]) {
    a.increment('ada');
    expect(await sync()).toEqual([hits, undefined]);
  }
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.any(String), { code: 'BAD_OPTION' });
});

test('an exact store reports another window', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const { nodes, settle, world } = await worldCluster(['a', 'b']);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const a = createStore(nodes.a);
  const b = createStore(nodes.b);
  a.init({ windowMs: 900_000 });
  b.init({ windowMs: 60_000 });
  await world.run(5000);
  await settle(a.increment('ada'));
  await Promise.all([world.run(1000), Promise.resolve(vi.advanceTimersByTime(100))]);
  expect(warn).toHaveBeenCalledWith(
    expect.stringContaining('mixes window lengths'),
    expect.anything(),
  );
});

test('a node that leaves sends all its counts', async () => {
  const { nodes, settle, a, b } = await twoStores();
  const keys = Array.from({ length: 3000 }, (_, i) => `client-${i}`);
  for (const key of keys) a.increment(key);
  await settle(nodes.a.leave());
  expect(keys.filter((key) => b.get(key) === undefined)).toEqual([]);
});

import { afterEach, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { createStore, type RateLimitStore } from './index.ts';
import type { Count } from './owner-calls.ts';

const CALLS = 'hearsay/rate-limit/owner/default';
/** Each store owns some of them. */
const KEYS = Array.from({ length: 30 }, (_, i) => `client-${i}`);
afterEach(() => void vi.useRealTimers());

type Store = RateLimitStore<boolean>;

/** The member `d` has no store. */
async function threeStores(options = {}) {
  const { world, nodes, settle } = await worldCluster(['a', 'b', 'c', 'd']);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'], now: 0 });
  const open = (name: keyof typeof nodes) => createStore(nodes[name], { exact: true, ...options });
  const [a, b, c] = [open('a'), open('b'), open('c')];
  await world.run(2000);
  /** Increments each key at each store at once. Returns the different counts and error codes. */
  const hit = async (stores: readonly Store[], keys = KEYS): Promise<unknown[]> => {
    const calls = keys.flatMap((key) =>
      stores.map(async (store) => (await store.increment(key)).totalHits),
    );
    return [...new Set(await settle(...calls))].sort((x, y) => String(x).localeCompare(String(y)));
  };
  const sync = async () =>
    Promise.all([world.run(1000), Promise.resolve(vi.advanceTimersByTime(100))]);
  return { world, nodes, settle, open, a, b, c, hit, sync };
}

test('each request of a burst gets its own count', async () => {
  const { settle, a, b, c } = await threeStores();
  const burst = Array.from(
    { length: 999 },
    async (_, i) => (await [a, b, c][i % 3]!.increment('ada')).totalHits,
  );
  expect(new Set(await settle(...burst))).toEqual(new Set(burst.map((_, i) => i + 1)));
});

test('a window starts with the first hit, also for the next owner', async () => {
  const { settle, a, b, c, hit, sync } = await threeStores();
  vi.setSystemTime(50_000);
  await hit([a, b]);
  await sync();
  vi.setSystemTime(109_999);
  a.shutdown();
  const infos = await settle(...KEYS.map(async (key) => c.increment(key)));
  expect(infos).toEqual(KEYS.map(() => ({ totalHits: 3, resetTime: new Date(110_000) })));
  vi.setSystemTime(110_000);
  expect(await hit([b, c])).toEqual([1, 2]);
});

test.each(['crash', 'powerOff'] as const)(
  'requests and shared counts outlast the %s of an owner',
  async (fault) => {
    const { world, settle, a, b, c, hit, sync } = await threeStores();
    await hit([a, b]);
    await sync();
    world[fault]('a');
    await settle(...KEYS.map(async (key) => b.decrement(key)));
    expect(await hit([b, c])).toEqual([2, 3]);
  },
);

test('no count is lost when a store starts, or its node leaves', async () => {
  const { world, nodes, settle, open, a, b, c, hit } = await threeStores();
  await hit([a, b]);
  const d = open('d');
  await world.run(2000);
  expect(await hit([c, d])).toEqual([3, 4]);
  await settle(nodes.a.leave());
  expect(await hit([b, c, d])).toEqual([5, 6, 7]);
});

test('a new store waits for the counts, also if they need several messages', async () => {
  const { open, a, hit } = await threeStores();
  const keys = Array.from({ length: 4000 }, (_, i) => `client-${i}`);
  for (let i = 0; i < keys.length; i += 1000) await hit([a], keys.slice(i, i + 1000));
  expect(await hit([open('d')], keys.slice(-1000))).toEqual([2]);
});

test('stores that start together count each request once', async () => {
  const { nodes, hit } = await threeStores();
  const stores = Object.values(nodes).map((node) =>
    createStore(node, { exact: true, name: 'new' }),
  );
  expect(await hit(stores)).toEqual([1, 2, 3, 4]);
});

test('a call that reaches the previous owner is passed on', async () => {
  const { nodes, settle } = await threeStores();
  const call = { type: 'increment', key: 'x'.repeat(16), windowMs: 1000 };
  const counts = ['a', 'b', 'c'].map(
    async (to) => (await nodes.d.send<Count>(to, CALLS, call)).hits,
  );
  expect(new Set(await settle(...counts))).toEqual(new Set([1, 2, 3]));
});

test('a store that returns waits for the counts that it has missed', async () => {
  const { world, nodes, a, b, hit, sync } = await threeStores();
  world.partition([['a']]);
  await world.run(60_000);
  for (let i = 0; i < 4; i++)
    await hit(
      [b, b],
      Array.from({ length: 500 }, (_, j) => `busy-${i}-${j}`),
    );
  await hit([b]);
  for (let i = 0; i < 3; i++) await sync();
  let counts: number[] | undefined;
  let isAsked = false;
  nodes.a.on('member-rejoined', async ({ member }) => {
    if (isAsked || member.name === 'd') return;
    isAsked = true;
    counts = await Promise.all(KEYS.map(async (key) => (await a.increment(key)).totalHits));
  });
  world.heal();
  await world.until(() => counts !== undefined);
  expect(new Set(counts)).toEqual(new Set([2]));
});

test('a new store counts although a member never sends its counts', async () => {
  const { nodes, hit } = await threeStores();
  nodes.b.receive('hearsay/rate-limit/exact/new', async () => new Promise(() => {}));
  expect(await hit([createStore(nodes.a, { exact: true, name: 'new' })])).toEqual([1]);
});

test('each side of a partition counts exactly, and the counts are added afterwards', async () => {
  const { world, a, b, c, hit, sync } = await threeStores();
  await hit([a]);
  await sync();
  world.partition([['a']]);
  await world.run(60_000);
  expect([await hit([a]), await hit([b, c])]).toEqual([[2], [2, 3]]);
  world.heal();
  await world.run(60_000);
  await sync();
  expect(await hit([a, b])).toEqual([5, 6]);
});

test('a reset holds at the next owner', async () => {
  const { settle, a, b, c, hit, sync } = await threeStores();
  await hit([a, b]);
  await sync();
  await settle(...KEYS.map(async (key) => c.resetKey(key)));
  await sync();
  a.shutdown();
  expect(await hit([b, c])).toEqual([1, 2]);
});

test('a member that does not serve owns no key, and a hanging one fails requests', async () => {
  const { world, nodes, settle, a, b, hit } = await threeStores();
  nodes.d.state.set('hearsay/rate-limit/exact/default', nodes.d.self.nodeId);
  await world.run(2000);
  expect(await hit([a, b])).toEqual([1, 2]);
  const stop = nodes.d.receive(CALLS, () => ({ hits: -1 }));
  expect(await hit([a, b])).toEqual([3, 4]);
  stop();
  nodes.d.receive(CALLS, async () => new Promise(() => {}));
  expect(await hit([a, b])).toEqual([5, 6, 'SEND_TIMEOUT']);
  expect(await settle(nodes.d.send('a', CALLS, { type: 'reset' }))).toEqual([undefined]);
});

test('ended windows leave a full table before open ones', async () => {
  const { a, b, c, hit } = await threeStores({ countersMax: 50 });
  for (const store of [b, c]) store.shutdown();
  await hit([a, a]);
  vi.setSystemTime(60_000);
  const later = KEYS.map((key) => `later-${key}`);
  await hit([a], later);
  expect(await hit([a], later)).toEqual([2]);
});

test('refuses the option as text', async () => {
  const { nodes } = await threeStores();
  expect(() => createStore(nodes.d, { exact: 'false' as never })).toThrow(
    withCode('BAD_OPTION', 'exact'),
  );
});

import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import type { WorldOptions } from '../../entries/testing.ts';
import type { Cache } from './api/cache.ts';

const KEYS = Array.from({ length: 300 }, (_, i) => `key${i}`);

async function members(worldOptions?: WorldOptions) {
  const all = await worldCluster(['a', 'b', 'c', 'd'], {}, worldOptions);
  const fill = (cache: Cache, value: unknown = 'old', keys = KEYS) =>
    all.settle(...keys.map((key) => cache.getOrLoad(key, () => value, { tags: [key] })));
  /** Returns the time that the leave has taken. */
  const leave = async (...names: (keyof typeof all.nodes)[]) => {
    const startMs = all.world.elapsedMs;
    await all.settle(...names.map((name) => all.nodes[name].leave()));
    return all.world.elapsedMs - startMs;
  };
  return { ...all, fill, leave };
}

test.each([0, 1, 3, 10])(
  'members that leave %i ms apart give all entries to members that have just opened the cache',
  async (apartMs) => {
    const { fill, leave, nodes, settle, world } = await members();
    const [a, b] = [nodes.a.cache('x'), nodes.b.cache('x')];
    await fill(a, 'old', KEYS.slice(0, 150));
    await fill(b, 'old', KEYS.slice(150));
    await settle(a.delete('key0'));
    const [c] = [nodes.c.cache('x'), nodes.d.cache('x')];
    void nodes.a.leave();
    await world.run(apartMs);
    await leave('a', 'b');
    expect(await fill(c, 'new')).toEqual(KEYS.map((key) => (key === 'key0' ? 'new' : 'old')));
  },
);

test('handed entries outlast a crash of their new owner', async () => {
  const { fill, leave, nodes, world } = await members();
  await fill(nodes.a.cache('x'));
  const [b] = (['b', 'c', 'd'] as const).map((name) => nodes[name].cache('x'));
  await leave('a');
  world.crash('c');
  expect(new Set(await fill(b!, 'new'))).toEqual(new Set(['old']));
});

test('a handed entry keeps its tags and its expiry', async () => {
  const { fill, leave, nodes, settle, world } = await members();
  await fill(nodes.a.cache('x', { ttlMs: 20_000 }));
  await world.run(10_000);
  const b = nodes.b.cache('x');
  await leave('a');
  await settle(b.deleteByTag('key0'));
  expect(await settle(b.get('key0'), b.get('key1'))).toEqual([undefined, 'old']);
  await world.run(10_000);
  expect(await settle(b.get('key1'))).toEqual([undefined]);
});

test('an entry that an invalidation overtakes on its way is refused', async () => {
  const network = { latency: { type: 'constant', ms: 20 } } as const;
  const { fill, nodes, settle, world } = await members({ network });
  await fill(nodes.a.cache('x'));
  const b = nodes.b.cache('x');
  await world.run(2000);
  const left = nodes.a.leave();
  const deleted = KEYS.slice(0, 100);
  for (const key of deleted) {
    void b.delete(key);
    await world.run(5);
  }
  await settle(left);
  expect(await fill(b, 'new')).toEqual(KEYS.map((key) => (deleted.includes(key) ? 'new' : 'old')));
});

test('a small cache gets the most used entries, and keeps its own', async () => {
  const { fill, leave, nodes, settle } = await members();
  const [a, favourites] = [nodes.a.cache('x'), KEYS.slice(140, 160)];
  await fill(a);
  for (const keys of [favourites, favourites, KEYS]) await fill(a, 'old', keys);
  const b = nodes.b.cache('x', { bytesMax: 65_536 });
  await settle(b.set('own', 'old', { tags: ['own'] }));
  await leave('a');
  expect(b.stats.evictions).toBe(0);
  expect(b.stats.entries).toBeLessThan(KEYS.length / 2);
  expect(new Set(await fill(b, 'new', ['own', ...favourites]))).toEqual(new Set(['old']));
});

test('expired entries that are handed over evict nothing', async () => {
  const { fill, leave, nodes, world } = await members();
  const options = { ttlMs: 1000, staleOnErrorMs: 60_000 };
  await fill(nodes.a.cache('x', options));
  const b = nodes.b.cache('x', { ...options, bytesMax: 65_536 });
  await world.run(2000);
  await leave('a');
  expect([b.stats.entries > 0, b.stats.evictions]).toEqual([true, 0]);
});

test('64 MB on a slow link delay a leave by a second, and the most used arrive', async () => {
  const network = { latency: { type: 'constant', ms: 50 } } as const;
  const [empty, full] = [await members({ network }), await members({ network })];
  const a = full.nodes.a.cache('x');
  const keys = Array.from({ length: 1000 }, (_, i) => `key${i}`);
  await full.fill(a, new Uint8Array(64_000), keys);
  await full.fill(a, 0, ['key500']);
  const b = full.nodes.b.cache('x');
  await full.world.run(2000);
  expect(await full.leave('a')).toBeLessThan((await empty.leave('a')) + 1500);
  expect(b.stats.entries).toBeLessThan(500);
  expect((await full.settle(b.get('key500')))[0]).toHaveLength(64_000);
});

test.each([2000, 2300, 2600])('members that hang at %i ms cost no entries', async (atMs) => {
  const { fill, leave, nodes, world } = await members();
  await fill(nodes.a.cache('x'));
  const [b] = [nodes.b.cache('x'), nodes.c.cache('x'), nodes.d.cache('x')];
  await world.run(atMs);
  world.pause('c');
  world.pause('d');
  await leave('a');
  expect(b.stats.entries).toBe(KEYS.length);
});

test.each([10, 30])('a pause %i ms into a leave costs no entries', async (afterMs) => {
  const network = { latency: { type: 'constant', ms: 10 } } as const;
  const { fill, leave, nodes, world } = await members({ network });
  await fill(nodes.a.cache('x'));
  const b = nodes.b.cache('x');
  void nodes.a.leave();
  await world.run(afterMs);
  world.pause('a');
  await world.run(1050);
  world.resume('a');
  await leave('a');
  expect(b.stats.entries).toBe(KEYS.length);
});

test('versions share invalidations, but no values', async () => {
  const { fill, leave, nodes, settle } = await members();
  const a = nodes.a.cache('x');
  const [b, c] = [nodes.b.cache('x', { version: 2 }), nodes.c.cache('x', { version: '2' })];
  const d = nodes.d.cache('x', { version: 3 });
  await fill(a, 1);
  expect(new Set([...(await fill(b, 2)), ...(await fill(c, 0))])).toEqual(new Set([2]));
  await settle(a.delete('key0'), d.deleteByTag('key1'), b.set('key2', 'set'));
  const read = (cache: Cache) => settle(...KEYS.slice(0, 4).map((key) => cache.get(key)));
  expect(await read(a)).toEqual([undefined, undefined, undefined, 1]);
  expect(await read(c)).toEqual([undefined, undefined, 'set', 2]);
  await leave('a', 'b', 'c');
  expect(d.stats.entries).toBe(0);
});

test('an unusable or a second version is refused', async () => {
  const { a } = (await members()).nodes;
  for (const version of ['', NaN, null, {}, 'v'.repeat(127)] as never[])
    expect(() => a.cache('x', { version })).toThrow(withCode('BAD_OPTION', 'version'));
  expect(() => a.cache('x', { version: NaN })).toThrow('version is NaN');
  expect(a.cache('x', { version: 1 })).toBe(a.cache('x', { ttlMs: 600_000 }));
  a.cache('y');
  for (const name of ['x', 'y'])
    expect(() => a.cache(name, { version: 2 })).toThrow(withCode('BAD_OPTION', 'version'));
});

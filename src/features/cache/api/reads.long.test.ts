import { expect, test, vi } from 'vitest';
import { caches, KEYS } from '../../../../test/support/world-caches.ts';

const STALE = { ttlMs: 1000, staleOnErrorMs: 3_600_000 };
const error = new Error('down');
const never = () => new Promise(() => {});
const fail = () => Promise.reject(error);
/** Enough keys that each member owns one. */
const SOME = KEYS.slice(0, 8);

test('a stuck loader holds others up for a second, and its process gets their value', async () => {
  const { a, b, c, settle, world } = await caches();
  for (const key of KEYS) a.getOrLoad(key, never).catch(() => {});
  await world.run(10);
  const startMs = world.elapsedMs;
  const load = vi.fn<() => string>(() => 'row');
  const calls = KEYS.flatMap((key) => [
    a.getOrLoad(key, never),
    b.getOrLoad(key, load),
    c.getOrLoad(key, load),
  ]);
  expect(new Set(await settle(...calls))).toEqual(new Set(['row']));
  expect(world.elapsedMs - startMs).toBeLessThan(1400);
  expect(load).toHaveBeenCalledTimes(KEYS.length);
});

test('a load that is slow for all runs twice, and once when that has become usual', async () => {
  const { a, b, c, settle, slowly } = await caches({ ttlMs: 1000 });
  for (const times of [2, 1]) {
    const load = slowly('a', 1, 10_000);
    await settle(...[a, b, c].map((one) => one.getOrLoad('k', load)));
    expect(load).toHaveBeenCalledTimes(times);
    await settle(a.delete('k'));
  }
});

test.for([
  ['fails', fail],
  ['is too large', () => new Uint8Array(2 ** 20 + 1)],
] as const)('after a load that %s, the others load together', async ([, end]) => {
  const { a, b, c, settle, sleep, world } = await caches();
  const starts: number[] = [];
  const load = async () => (starts.push(world.elapsedMs), await sleep('a', 500), end());
  await settle(...[a, b, c].map((one) => one.getOrLoad('k', load)));
  expect(starts[2]! - starts[1]!).toBeLessThan(50);
});

test('a signal ends only its own call', async () => {
  const { a, b, settle, slowly, world } = await caches();
  const controller = new AbortController();
  const { signal } = controller;
  const [first, unused] = [slowly('a', 1), slowly('b', 2)];
  const calls = [a.getOrLoad('k', first, { signal }), a.getOrLoad('k', unused)];
  await world.run(100);
  calls.push(b.getOrLoad('k', unused, { signal }), b.getOrLoad('k', unused));
  controller.abort(error);
  expect(await settle(...calls)).toEqual([error, 1, error, 1]);
  expect(await settle(a.getOrLoad('k', unused, { signal }))).toEqual([error]);
  expect(unused).not.toHaveBeenCalled();
});

test('a loader that ends with the signal of its caller is no failure of the source', async () => {
  const { a, fill, settle, world } = await caches(STALE);
  await fill('old');
  await world.run(2000);
  const controller = new AbortController();
  const { signal } = controller;
  const load = () => new Promise((_, reject) => signal.addEventListener('abort', reject));
  const calls = [
    a.getOrLoad('key0', load, { signal }),
    a.getOrLoad('key0', fail, { signal }),
    a.getOrLoad('key0', () => 'new'),
  ];
  await world.run(100);
  controller.abort(error);
  expect(await settle(...calls)).toEqual([error, error, 'new']);
  expect(a.stats.failedLoads).toBe(0);
});

test.for([
  ['fails', fail],
  ['hangs', never],
] as const)(
  'while the source %s, all members serve the expired value, and few loads run',
  async ([, down]) => {
    const { a, b, c, nodes, settle, world } = await caches({ ...STALE, timeoutMs: 3000 });
    await settle(...SOME.map((key) => a.getOrLoad(key, () => 'old')));
    await world.run(2000);
    const all = [a, b, c, nodes.d.cache('x', a.options)];
    const readFor = async (ms: number, load: () => unknown) => {
      const calls: Promise<unknown>[] = [];
      for (const endMs = world.elapsedMs + ms; world.elapsedMs < endMs; await world.run(100))
        calls.push(
          ...all.flatMap((one) => SOME.map((key) => one.getOrLoad(key, load).catch(String))),
        );
      return [...new Set(await settle(...calls))];
    };
    const load = vi.fn<() => unknown>(down);
    expect(await readFor(10_000, load)).toEqual(['old']);
    expect(load.mock.calls.length / SOME.length).toBeLessThanOrEqual(7);
    await readFor(6000, () => 'new');
    expect(await readFor(100, () => 'new')).toEqual(['new']);
  },
);

test('one sick member does not keep the others on the expired value', async () => {
  const { a, b, fill, settle, world } = await caches({ ...STALE, ttlMs: 5000 });
  await fill('old');
  await world.run(6000);
  let values: unknown[] = [];
  for (let i = 0; i < 10; i++, await world.run(100)) {
    await settle(...KEYS.map((key) => a.getOrLoad(key, fail)));
    values = await settle(...KEYS.map((key) => b.getOrLoad(key, () => 'new')));
  }
  expect(new Set(values)).toEqual(new Set(['new']));
});

test('an expired value survives a deploy, but not five seconds of being cut off', async () => {
  const { fill, nodes, settle, world } = await caches(STALE);
  await fill('old');
  await world.run(2000);
  const d = nodes.d.cache('x', STALE);
  await world.run(100);
  world.crash('b');
  await settle(nodes.a.leave());
  await world.run(100);
  expect(d.stats.entries).toBeGreaterThan(0);
  expect(await settle(d.getOrLoad('key0', fail))).toEqual(['old']);
  world.partition([['c'], ['d']]);
  await world.run(5000);
  expect(await settle(d.getOrLoad('key0', fail))).toEqual([error]);
});

test('after a pause in its load, a member syncs before it serves an expired value', async () => {
  const { a, b, fill, settle, sleep, world } = await caches(STALE);
  await fill('old');
  await world.run(2000);
  const calls = ['key0', 'key1'].map((key) => a.getOrLoad(key, () => sleep('a', 200).then(fail)));
  await world.run(100);
  world.pause('a');
  await settle(b.delete('key1'));
  world.resume('a');
  expect(await settle(...calls)).toEqual(['old', error]);
});

test('a loader sets the TTL and adds tags', async () => {
  const { a, b, settle, world } = await caches();
  const read = (key: string, options: object) =>
    a.getOrLoad(key, ({ setOptions }) => (setOptions(options), 1), { tags: ['call'] });
  const kept = () => settle(...['past', 'short', 'tagged', 'other'].map((key) => b.get(key)));
  expect(
    await settle(
      read('past', { ttlMs: -5 }),
      read('short', { ttlMs: 1000 }),
      read('tagged', { tags: [7] }),
      read('other', { tags: ['u'] }),
      read('bad', { ttlMs: NaN }),
    ),
  ).toEqual([1, 1, 1, 1, 'BAD_OPTION']);
  expect(await kept()).toEqual([undefined, 1, 1, 1]);
  await world.run(1000);
  await settle(b.deleteByTag(7));
  expect(await kept()).toEqual([undefined, undefined, undefined, 1]);
  await settle(b.deleteByTag('call'));
  expect(await settle(a.get('other'))).toEqual([undefined]);
});

test.for([
  ['t', 'new'],
  ['other', 'old'],
])(
  'after deleteByTag(%s) during a load that adds t, a later call gets %s',
  async ([tag, value]) => {
    const { a, b, settle, sleep, world } = await caches();
    const early = a.getOrLoad('k', async ({ setOptions }) => {
      await sleep('a', 500);
      setOptions({ tags: ['t'] });
      return 'old';
    });
    await world.run(100);
    await settle(b.deleteByTag(tag!));
    expect(
      await settle(
        early,
        a.getOrLoad('k', () => 'new'),
      ),
    ).toEqual(['old', value]);
    expect(await settle(b.get('k'))).toEqual([value]);
  },
);

test('a call with a new tag reloads the entry once, and then each tag invalidates it', async () => {
  const { a, b, c, settle } = await caches();
  let loads = 0;
  const read = (one: typeof a, ...tags: string[]) => one.getOrLoad('k', () => ++loads, { tags });
  await settle(read(a, 'old'));
  await settle(c.deleteByTag('new'));
  expect(await settle(read(b, 'new'), read(b, 'new'))).toEqual([2, 2]);
  expect(await settle(read(a, 'old'), read(c, 'new'), read(b))).toEqual([2, 2, 2]);
  expect(await settle(read(a, 'third'))).toEqual([3]);
  for (const tag of ['third', 'new']) {
    await settle(read(a, 'third', 'new'));
    await settle(c.deleteByTag(tag));
    expect(await settle(b.get('k'))).toEqual([undefined]);
  }
});

test('a TTL above a day is refused, unless a loader has computed it', async () => {
  const { a, b, settle, warnings } = await caches();
  const week = { ttlMs: 7 * 86_400_000 };
  expect(await settle(a.set('k', 1, week), a.getOrLoad('k', fail, week))).toEqual([
    'BAD_OPTION',
    'BAD_OPTION',
  ]);
  await settle(a.getOrLoad('k', ({ setOptions }) => (setOptions(week), 1)));
  expect([await settle(b.get('k')), warnings]).toEqual([[1], []]);
});

test('a loader can set tags after a TTL of 0', async () => {
  const { a, settle } = await caches();
  const call = a.getOrLoad('k', ({ setOptions }) => {
    setOptions({ ttlMs: 0 });
    setOptions({ tags: ['t'] });
    return 1;
  });
  expect(await settle(call)).toEqual([1]);
});

test('a number is a key, and half a character is not', async () => {
  const { a, b, settle } = await caches();
  await settle(a.set(7, 'seven'));
  expect(await settle(b.get('7'), b.get(7n), a.getOrLoad(7, fail))).toEqual([
    'seven',
    'seven',
    'seven',
  ]);
  expect(await settle(b.delete(7))).toMatchObject([{ found: true }]);
  await expect(a.get('😀'.slice(0, 1))).rejects.toThrow('lone surrogate');
});

const tagsOfRows = (distinct: number) => Array.from({ length: 65 }, (_, i) => `t${i % distinct}`);

test.for([
  ['repeated', tagsOfRows(3), 1],
  ['64', tagsOfRows(64), 1],
  ['65', tagsOfRows(65), undefined],
  ['overlong', ['t'.repeat(257)], undefined],
] as const)('a loader that sets %s tags returns its value', async ([, tags, kept]) => {
  const { a, b, settle, warnings } = await caches();
  const calls = SOME.flatMap((key) =>
    [a, a, b].map((one) => one.getOrLoad(key, ({ setOptions }) => (setOptions({ tags }), 1))),
  );
  expect(new Set(await settle(...calls))).toEqual(new Set([1]));
  expect(await settle(a.get('key0'), b.get('key0'))).toEqual([kept, kept]);
  expect(warnings.some((text) => text.includes('not cached'))).toBe(kept === undefined);
});

test('a tag beyond the limit still keeps an invalidated load from later calls', async () => {
  const { a, b, settle, sleep, world } = await caches();
  const early = a.getOrLoad('k', async ({ setOptions }) => {
    await sleep('a', 500);
    setOptions({ tags: tagsOfRows(65) });
    return 'old';
  });
  await world.run(100);
  await settle(b.deleteByTag('t64'));
  expect(
    await settle(
      early,
      a.getOrLoad('k', () => 'new'),
    ),
  ).toEqual(['old', 'new']);
});

test('each caller gets its own oversized value, and none is cached', async () => {
  const { a, b, settle, warnings } = await caches({ bytesMax: 2 ** 20 });
  const rows = [a, a, b].map(() => ({ text: 'x'.repeat(2 ** 21) }));
  const results = await settle(...[a, a, b].map((one, i) => one.getOrLoad('k', () => rows[i])));
  expect(rows.map((row) => results.indexOf(row))).toEqual([0, 1, 2]);
  expect([a.stats.entries, a.stats.failedLoads]).toEqual([0, 0]);
  expect(warnings.filter((text) => text.includes('exceeds bytesMax'))).toHaveLength(2);
});

import { expect, test, vi } from 'vitest';
import { caches, KEYS } from '../../../../test/support/world-caches.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import type { Confirmations } from '../env.ts';

test('simultaneous misses on all members cause one load, and then hits', async () => {
  const { a, b, c, settle, slowly } = await caches();
  const load = slowly('a', { n: 1 });
  const calls = [a, b, c].flatMap((one) => KEYS.map(() => one.getOrLoad('k', load)));
  expect(await settle(...calls)).toEqual(calls.map(() => ({ n: 1 })));
  expect(await b.getOrLoad('k', load)).toEqual({ n: 1 }); // Time stands still.
  expect(load).toHaveBeenCalledTimes(1);
  expect(b.stats).toMatchObject({ hits: 1, misses: 20, entries: 1 });
});

test('a member that opens the cache later gets stored values and running loads', async () => {
  const { a, nodes, settle, slowly, world } = await caches();
  await settle(...KEYS.map((key) => a.set(key, 1)));
  for (const key of KEYS) void a.getOrLoad(`slow ${key}`, slowly('a', 1));
  await world.run(100);
  const d = nodes.d.cache('x');
  const calls = KEYS.flatMap((key) => [
    d.get(key),
    d.getOrLoad(key, () => 2),
    d.getOrLoad(`slow ${key}`, () => 2),
  ]);
  expect(new Set(await settle(...calls))).toEqual(new Set([1]));
});

test.each(['delete', 'deleteByTag', 'clear'] as const)(
  '%s outdates a running load',
  async (call) => {
    const { a, b, c, settle, slowly, world } = await caches();
    const early = b.getOrLoad('k', slowly('b', 'old'), { tags: ['k'] });
    await world.run(100);
    const [result] = (await settle(call === 'clear' ? a.clear() : a[call]('k'))) as [Confirmations];
    expect(result.confirmed.sort()).toEqual(['b', 'c', 'd']);
    expect(await settle(early, b.getOrLoad('k', slowly('b', 'new', 900)))).toEqual(['old', 'new']);
    expect(await settle(a.get('k'), b.get('k'), c.get('k'))).toEqual(['new', 'new', 'new']);
  },
);

test('a tag deletes only its entries, and the result says if there were any', async () => {
  const { a, b, settle } = await caches();
  await settle(a.set('1', 1, { tags: ['t', 'u'] }), a.set('2', 2, { tags: ['u'] }));
  expect(await settle(b.deleteByTag('t'), b.delete('3'))).toMatchObject([
    { found: true },
    { found: false },
  ]);
  expect(await settle(a.get('1'), a.get('2'))).toEqual([undefined, 2]);
});

test('after simultaneous calls of set, all members read the same one of the values', async () => {
  const { a, b, c, settle } = await caches();
  for (const key of KEYS) {
    await settle(a.set(key, 'a'), b.set(key, 'b'), c.set(key, 'c'));
    expect((await settle(a.get(key), b.get(key), c.get(key))).join()).toMatch(/^([abc]),\1,\1$/);
  }
});

test('a member that is cut off is named, avoids old entries, and later drops them', async () => {
  const { a, b, c, fill, settle, world, warnings } = await caches();
  await fill('old');
  world.partition([['c'], ['a', 'b', 'd']]);
  expect(await settle(a.delete('key0'))).toMatchObject([{ unconfirmed: ['c'] }]);
  await world.run(4000);
  expect(await settle(c.get('key0'), b.get('key1'))).toEqual([undefined, 'old']);
  await world.run(60_000);
  expect(await settle(c.get('key0'), a.delete('z'))).toMatchObject([
    undefined,
    { unconfirmed: ['c'] },
  ]);
  expect([b.stats.isCutOff, c.stats.isCutOff]).toEqual([false, true]);
  expect(warnings.join()).toMatch(/c did not confirm.*cache: no reply from/);
  world.heal();
  await world.run(60_000);
  expect(await settle(a.get('key0'), c.get('key0'))).toEqual([undefined, undefined]);
  expect([b.stats, c.stats]).toMatchObject([{ resets: 0 }, { resets: 1, isCutOff: false }]);
});

test.for([
  { ageMs: 1000, count: 0 },
  { ageMs: 11_000, count: 1 },
  { ageMs: 1000, count: 0, hasRestarted: true },
])('a busy member is unconfirmed, with a warning if old: %o', async (row) => {
  const { ageMs, count, hasRestarted } = row;
  const { a, settle, world, warnings } = await caches();
  world.start('e', ({ joinCluster }) =>
    joinCluster({ name: 'e', seeds: ['a'] }).then((e) => e.cache('x')),
  );
  if (hasRestarted) {
    await world.run(20_000);
    world.restart('e');
  }
  await world.run(ageMs);
  world.apply({ type: 'pause', node: 'e' });
  expect(await settle(a.delete('k'))).toMatchObject([{ unconfirmed: ['e'] }]);
  expect(warnings.filter((text) => text.includes('did not confirm'))).toHaveLength(count);
});

test('a member whose wall clock jumps, as after a suspension, counts that time', async () => {
  const { a, b, c, fill, settle, world } = await caches({ ttlMs: 60_000 });
  await fill('old');
  world.partition([['c'], ['a', 'b', 'd']]);
  await settle(a.delete('key0'));
  world.wallJump('c', 10_000);
  expect(await settle(c.get('key0'))).toEqual([undefined]);
  for (const name of ['a', 'b']) world.wallJump(name, 30_000);
  expect(await settle(b.get('key1'))).toEqual(['old']);
  for (const name of ['a', 'b']) world.wallJump(name, 30_000);
  expect(await settle(b.get('key1'))).toEqual([undefined]);
});

test('a suspended member passes on no entry that has expired meanwhile', async () => {
  const { a, nodes, settle, world } = await caches({ ttlMs: 60_000 });
  await settle(...KEYS.map((key) => a.set(key, 'old')));
  const d = nodes.d.cache('x');
  await world.run(1100);
  for (const name of ['a', 'b', 'c']) world.wallJump(name, 60_000);
  expect(new Set(await settle(...KEYS.map((key) => d.get(key))))).toEqual(new Set([undefined]));
});

test.for([
  ['drops', { name: undefined, seeds: undefined }, 'old'],
  ['still lists', {}, undefined],
] as const)('the last member reads after crashes, if discovery %s the others', async (row) => {
  const { a, fill, world } = await caches(undefined, row[1]);
  await fill('old');
  for (const name of ['b', 'c', 'd']) world.crash(name);
  await world.run(30_000);
  expect(await world.until(a.get('key0'))).toBe(row[2]);
});

test('a member behind a firewall that rejects stops serving old entries', async () => {
  const { a, c, fill, settle, world } = await caches();
  await fill('old');
  world.partition([['c'], ['a', 'b', 'd']], { mode: 'reject' });
  await world.run(60_000);
  expect(await settle(a.delete('key0'))).toMatchObject([{ unconfirmed: ['c'] }]);
  expect([await settle(c.get('key0')), c.stats.isCutOff]).toEqual([[undefined], true]);
});

test('callers load by themselves if the owner or the loading member hangs', async () => {
  const { a, c, settle, slowly, world } = await caches();
  for (const key of KEYS) void c.getOrLoad(key, slowly('c', 'c'));
  await world.run(100);
  world.pause('c');
  const startMs = world.elapsedMs;
  const values = await settle(...KEYS.map((key) => a.getOrLoad(key, () => 'a')));
  expect(new Set(values)).toEqual(new Set(['a']));
  expect(world.elapsedMs - startMs).toBeLessThan(2500);
});

test('an error reaches its own caller, and a failing source gets two attempts', async () => {
  const { a, b, settle } = await caches();
  const error = new Error('down');
  const fail = vi.fn<() => unknown>(() => Promise.reject(error));
  expect(
    await settle(
      a.getOrLoad('k', fail),
      a.getOrLoad('k', () => 1),
    ),
  ).toEqual([error, 1]);
  expect(await settle(...KEYS.map(() => b.getOrLoad('l', fail)))).toEqual(KEYS.map(() => error));
  expect(fail).toHaveBeenCalledTimes(3);
});

test('an expired value stands in for a failed load, but a deleted one does not', async () => {
  const { a, b, fill, settle, world } = await caches({ ttlMs: 1000, staleOnErrorMs: 10_000 });
  const error = new Error('down');
  const read = (key: string) => a.getOrLoad(key, () => Promise.reject(error));
  await fill('old');
  await world.run(2000);
  await settle(b.delete('key1'));
  expect(await settle(read('key0'), read('key1'), a.get('key0'))).toEqual([
    'old',
    error,
    undefined,
  ]);
  await world.run(10_000);
  expect(await settle(read('key0'))).toEqual([error]);
});

test('a loader that hangs or asks for its own key ends with an error', async () => {
  const { a, settle, sleep } = await caches({ timeoutMs: 2000 });
  let signal: AbortSignal | undefined;
  const hanging = a.getOrLoad('h', (load) => new Promise(() => (signal = load.signal)));
  const nested = (): Promise<unknown> => a.getOrLoad('n', nested);
  const later = (): Promise<unknown> =>
    a.getOrLoad('l', async () => (await sleep('a', 1), later()));
  const other = a.getOrLoad('o', () => a.getOrLoad('p', () => 1));
  expect(await settle(hanging, nested(), later(), other)).toEqual([
    'LOAD_TIMEOUT',
    'LOAD_NESTED',
    'LOAD_TIMEOUT',
    1,
  ]);
  expect(signal?.aborted).toBe(true);
  expect(await settle(a.getOrLoad('h', () => 2))).toEqual([2]);
});

test('undefined is shared with those that wait, but only null is kept', async () => {
  const { a, b, settle, slowly } = await caches();
  const load = slowly('a', undefined);
  expect(await settle(a.getOrLoad('k', load), b.getOrLoad('k', load))).toEqual([
    undefined,
    undefined,
  ]);
  expect(load).toHaveBeenCalledTimes(1);
  await settle(a.getOrLoad('k', () => null));
  expect(await settle(b.getOrLoad('k', load))).toEqual([null]);
});

test('dates and bytes arrive whole, and a caller cannot change the stored value', async () => {
  const { a, b, settle } = await caches();
  const row = () => ({ text: new Date(1).toJSON(), list: [{ at: new Date(2) }], 7: 'é' });
  await settle(a.set('row', row()), a.set('bytes', Uint8Array.of(1)));
  for (let i = 0; i < 4; i++) {
    const [value, bytes] = (await settle(b.get('row'), b.get('bytes'))) as [
      ReturnType<typeof row>,
      Uint8Array,
    ];
    expect([value, bytes]).toEqual([row(), Uint8Array.of(1)]);
    value.list.pop()!.at.setTime(0);
    bytes[0] = 2;
  }
});

test('an entity with toJSON is plain already for its first caller', async () => {
  const { a, settle, warnings } = await caches();
  class User {
    toJSON() {
      return { home: new URL('https://example.com/') };
    }
  }
  const load = () => new User();
  expect(await settle(a.getOrLoad('k', load))).toEqual([{ home: 'https://example.com/' }]);
  expect(warnings).toEqual([]);
});

test('1 MiB is shared; a larger value is loaded locally, and leaves no old one', async () => {
  const { a, b, settle, warnings } = await caches();
  const [largest, larger] = [0, 1].map((more) => new Uint8Array(2 ** 20 + more));
  await settle(a.set('k', largest));
  expect((await settle(b.get('k')))[0]).toHaveLength(2 ** 20);
  expect(await settle(a.set('k', larger))).toEqual(['VALUE_TOO_LARGE']);
  for (const value of await settle(
    a.getOrLoad('k', () => larger),
    b.getOrLoad('k', () => larger),
  ))
    expect(value).toHaveLength(2 ** 20 + 1);
  expect(warnings.join()).toContain('1048577 bytes');
});

test('entries and their tags stay within bytesMax', async () => {
  const { a, settle } = await caches({ bytesMax: 65_536 });
  await settle(...Array.from({ length: 500 }, (_, i) => a.set(`k${i}`, i, { tags: [`t${i}`] })));
  expect(a.stats.bytes).toBeLessThanOrEqual(65_536);
  expect(a.stats.evictions).toBeGreaterThan(350);
});

test('wrong use has a code', async () => {
  const { a, nodes, settle } = await caches();
  const tags = Array.from({ length: 100_000 }, (_, i) => `t${i}`);
  for (const key of ['k'.repeat(10_000), '', NaN, '\ud800'])
    expect(
      new Set(
        await settle(
          a.get(key),
          a.delete(key),
          a.set(key, 1),
          a.getOrLoad(key, () => 1),
        ),
      ),
    ).toEqual(new Set(['KEY_UNUSABLE']));
  for (const options of [{ tags }, { tags: 't' }, { ttl: 1 }, { ttlMs: 0 }, 60] as never[])
    expect(await settle(a.getOrLoad('k', () => 1, options))).toEqual(['BAD_OPTION']);
  expect(await settle(a.getOrLoad('k', () => new WeakMap()))).toEqual(['VALUE_UNUSABLE']);
  // @ts-expect-error JavaScript allows it.
  expect(await settle(a.delete('1', '2'), a.clear('a:'))).toEqual(['BAD_OPTION', 'BAD_OPTION']);
  expect(nodes.a.cache('x')).toBe(a);
  expect(() => nodes.a.cache('x', { ttlMs: 5 })).toThrow(withCode('BAD_OPTION'));
  expect(() => nodes.a.cache('y', { bytesMax: 64 })).toThrow(withCode('BAD_OPTION'));
});

test('a leave delivers the last invalidation; then calls only load, until a join', async () => {
  const { a, b, fill, nodes, settle } = await caches();
  await fill('old');
  await settle(a.delete('key0'), nodes.a.leave());
  expect(
    await settle(
      b.get('key0'),
      a.getOrLoad('key1', () => 'new'),
      a.clear(),
    ),
  ).toEqual([undefined, 'new', 'NOT_RUNNING']);
  await settle(nodes.a.join());
  expect(await settle(a.get('key1'))).toEqual(['old']);
});

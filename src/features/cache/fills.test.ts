import { expect, test } from 'vitest';
import { caches } from '../../../test/support/world-caches.ts';

const store = {};
const tags = ['t'];

test.for([
  ['delete', undefined],
  ['deleteByTag', undefined],
  ['set', 'loaded'],
] as const)('after a %s between the miss and its fill, the value is %s', async ([call, value]) => {
  const { a, b, settle } = await caches();
  await settle(a.getToFill(store, 't', tags));
  await settle(call === 'set' ? b.set('t', 'other') : b[call]('t'));
  await settle(a.setToFill(store, 't', 'loaded', { tags }));
  expect(await settle(b.get('t'), a.getToFill(store, 't', tags))).toEqual([value, value]);
  expect(a.stats.loads).toBe(1);
  await settle(a.setToFill(store, 't', 'next', { tags }));
  expect(await settle(b.get('t'))).toEqual(['next']);
});

test('a miss is forgotten after timeoutMs', async () => {
  const { a, settle, world } = await caches();
  await settle(a.getToFill(store, 'k', tags));
  await settle(a.delete('k'));
  await world.run(a.options.timeoutMs);
  await settle(a.setToFill(store, 'k', 1, { tags }));
  expect(await a.get('k')).toBe(1);
});

test('overlapping fills that finish in order end with the new value', async () => {
  const { a, b, settle, sleep, world } = await caches();
  let row = 'old';
  const wrap = async (ms: number) => {
    const cached = await a.getToFill(store, 'k', tags);
    const value = cached ?? row;
    if (cached === undefined)
      await sleep('a', ms).then(() => a.setToFill(store, 'k', value, { tags }));
    return value;
  };
  void wrap(100);
  await world.run(50);
  row = 'new';
  await settle(b.delete('k'));
  const calls: Promise<unknown>[] = [];
  for (let i = 0; i < 100; i++, await world.run(10)) calls.push(wrap(100));
  expect(a.stats.hits).toBeGreaterThan(0);
  expect(new Set(await settle(...calls))).toEqual(new Set(['new']));
});

test('a miss that never gets its fill does not keep a deleted key uncached', async () => {
  const { a, settle } = await caches();
  await settle(a.getToFill(store, 'k', tags));
  await settle(a.delete('k'));
  for (const value of [undefined, 1]) {
    await settle(a.getToFill(store, 'k', tags).then(() => a.setToFill(store, 'k', 1, { tags })));
    expect(await settle(a.get('k'))).toEqual([value]);
  }
});

test.for([1, 3])('%i outdated misses drop as many sets, and the next one lasts', async (misses) => {
  const { a, b, settle, world } = await caches();
  for (let i = 0; i < misses; i++) {
    await settle(a.getToFill(store, 'k', tags));
    await settle(b.delete('k'));
  }
  for (let i = 0; i < misses; i++) {
    await settle(a.setToFill(store, 'k', 'old', { tags }));
    expect(await settle(a.get('k'))).toEqual([undefined]);
  }
  await settle(a.setToFill(store, 'k', 'new', { tags }));
  await world.run(60_000);
  expect(await settle(a.get('k'))).toEqual(['new']);
});

test.for([
  { scope: 'key', deleter: store, value: 1 },
  { scope: 'tag', deleter: store, value: 1 },
  { scope: 'key', deleter: {}, value: undefined },
] as const)(
  'only the store that deleted reads its next write: %o',
  async ({ deleter, scope, value }) => {
    const { a, settle, world } = await caches();
    await settle(a.getToFill(store, 't', tags));
    await settle(a.deleteAs(deleter, scope, 't'));
    await settle(a.setToFill(store, 't', 1, { tags }));
    expect(await settle(a.get('t'))).toEqual([value]);
    await world.run(1000);
    expect(await settle(a.getToFill(store, 't', tags))).toEqual([undefined]);
    await settle(a.setToFill(store, 't', 2, { tags }));
    await world.run(60_000);
    expect(await settle(a.get('t'))).toEqual([2]);
  },
);

test('a later miss does not extend the timeout of an outdated one', async () => {
  const { a, b, settle, world } = await caches();
  await settle(a.getToFill(store, 'k', tags));
  await settle(b.delete('k'));
  await world.run(20_000);
  await settle(a.getToFill(store, 'k', tags));
  await world.run(20_000);
  await settle(a.setToFill(store, 'k', 1, { tags }));
  expect(await settle(a.get('k'))).toEqual([1]);
});

test('a delete counts even if its sender has had no reply from this member yet', async () => {
  const { a, nodes, settle, world } = await caches();
  await settle(a.getToFill(store, 'k', tags));
  world.pause('a');
  await settle(nodes.d.cache('x').delete('k'));
  world.resume('a');
  await world.run(100);
  await settle(a.setToFill(store, 'k', 'old', { tags }));
  expect(await settle(a.get('k'))).toEqual([undefined]);
});

test.for([
  { deleter: 'a', slow: 1 },
  { deleter: 'b', slow: 1 },
  { deleter: 'b', slow: 3 },
] as const)('an overtaken load is kept for a second, but later sets last: %o', async (given) => {
  const all = await caches();
  const { a, b, settle, world } = all;
  const miss = (key: string) => settle(a.getToFill(store, key, tags));
  const set = (key: string, value: string) => settle(a.setToFill(store, key, value, { tags }));
  for (const key of ['overtaken', 'abandoned']) {
    for (let i = 0; i < (key === 'overtaken' ? given.slow : 1); i++) await miss(key);
    await settle(all[given.deleter].deleteAs(store, 'key', key));
    await miss(key);
    await set(key, 'new');
  }
  await world.run(900);
  for (let i = 0; i < given.slow; i++) await set('overtaken', 'old');
  await world.run(1000);
  for (const key of ['overtaken', 'abandoned']) {
    expect(await settle(a.getToFill(store, key, tags), b.get(key))).toEqual([undefined, undefined]);
    await set(key, 'new');
  }
  await world.run(5000);
  expect(await settle(b.get('overtaken'), b.get('abandoned'))).toEqual(['new', 'new']);
});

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

test.for([100, 600])('overlapping fills of a busy key end with the new value', async (loadMs) => {
  const { a, b, settle, sleep, world } = await caches();
  let row = 'old';
  const wrap = async (ms: number) => {
    const cached = await a.getToFill(store, 'k', tags);
    const value = cached ?? row;
    if (cached === undefined)
      await sleep('a', ms).then(() => a.setToFill(store, 'k', value, { tags }));
    return value;
  };
  void wrap(loadMs);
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

test('a delete and a set during a load do not let its value in', async () => {
  const { a, settle } = await caches();
  await settle(a.getToFill(store, 'k', tags));
  await settle(a.delete('k'), a.setToFill(store, 'k', 'new', { tags }));
  await settle(a.setToFill(store, 'k', 'old', { tags }));
  expect(await settle(a.get('k'))).toEqual([undefined]);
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

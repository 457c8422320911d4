import { runInThisContext } from 'node:vm';
import * as vitest from 'vitest';
import { joinCluster, type Cluster } from '../../src/entries/hearsay.ts';
import { createKeyvStore } from '../../src/entries/keyv.ts';
import { sampleWith } from '../manual/samples.ts';
import { withCode } from '../support/with-code.ts';
import { importOtherCache, installOtherCaches } from './other-caches.ts';

const { afterAll, describe, expect, test } = vitest;
await installOtherCaches();
const { default: testSuite } = await importOtherCache('@keyv/test-suite');
const { createCache } = await importOtherCache('cache-manager');
const { Keyv } = await importOtherCache('keyv');
const a = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
const b = await joinCluster({ name: 'b', bind: '127.0.0.1:0', seeds: [a.self.address] });
afterAll(() => Promise.all([a.leave(), b.leave()]));

describe('the suite of Keyv, with its stores on two members in turn', () => {
  let stores = 0;
  testSuite(vitest, Keyv, () => createKeyvStore(stores++ % 2 === 0 ? a : b));
});

test.for(['keyv', 'keyv6'])('%s shares values with any key, by namespace', async (name) => {
  const { Keyv: Version } = await importOtherCache(name);
  const open = (node: Cluster, namespace: string) =>
    new Version({ store: createKeyvStore(node, { name }), namespace });
  const [here, there, other] = [open(a, 'one'), open(b, 'one'), open(b, 'two')];
  const keys = ['k', `/search?q=${'x'.repeat(10_000)}`, '\ud800'];
  const results = await here.setMany(keys.map((key, value) => ({ key, value, ttl: 60_000 })));
  expect(results).toEqual(keys.map(() => true));
  await other.set('k', 'other');
  expect(await there.get(keys)).toEqual([0, 1, 2]);
  expect([await there.delete('k'), await here.delete('k')]).toEqual([true, false]);
  await there.clear();
  expect([await here.has(keys[1]), await other.get('k')]).toEqual([false, 'other']);
});

test('cache-manager reads and deletes what another member has wrapped', async () => {
  const [here, there] = [a, b].map((node) =>
    createCache({ stores: [new Keyv({ store: createKeyvStore(node) })] }),
  );
  expect([await here.wrap('w', () => 1), await there.wrap('w', () => 2)]).toEqual([1, 1]);
  await there.del('w');
  expect(await here.wrap('w', () => 3)).toBe(3);
});

test.for(['delete', 'clear'] as const)('a miss and a %s affect only one set', async (call) => {
  const store = createKeyvStore(a, { name: `after-${call}` });
  await store.get('k');
  await store[call]('k');
  await store.set('k', 1);
  expect(a.cache(`after-${call}`).stats.entries).toBe(1);
  await store.set('k', 2);
  expect(await store.get('k')).toBe(2);
});

test('a delete that cache-manager loses after a leave causes a warning', async () => {
  const left = await joinCluster({ name: 'left', bind: '127.0.0.1:0' });
  const cache = createCache({ stores: [new Keyv({ store: createKeyvStore(left) })] });
  await left.leave();
  using warn = vitest.vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  await cache.del('k');
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('lost'), 'HearsayWarning');
});

test('stores with different versions share deletes, but no values', async () => {
  const [old, next] = [a, b].map(
    (node, version) => new Keyv({ store: createKeyvStore(node, { name: 'shapes', version }) }),
  );
  await old.set('k', 1);
  expect([await next.get('k'), await next.delete('k')]).toEqual([undefined, true]);
});

test('another member gets what the sample of the guide has set', async () => {
  const code = sampleWith('docs/guide/cache.md', 'createKeyvStore').replaceAll(/^import .*/gm, '');
  const run = runInThisContext(`async (cluster, createCache, createKeyvStore, Keyv) => {${code}}`);
  await run(a, createCache, createKeyvStore, Keyv);
  expect(await new Keyv({ store: createKeyvStore(b) }).get('motto')).toBe('hello');
});

test('what would fail in silence gives a warning', async ({ onTestFinished }) => {
  const warn = vitest.vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const store = createKeyvStore(a, { name: 'warnings' });
  const cache = createCache({ stores: [new Keyv({ store })] });
  await cache.wrap('fine', () => 1);
  await cache.set('large', 'x'.repeat(2 ** 21));
  await cache.set('lasting', 1, 7 * 86_400_000);
  await createCache({ stores: [store] }).wrap('bare', () => 1);
  const guest = await joinCluster({ name: 'guest', bind: '127.0.0.1:0', guest: true });
  await guest.cache('x').delete('k');
  await guest.leave();
  expect(JSON.stringify(warn.mock.calls)).toMatch(
    /1 MiB.*a day.*new Keyv.*could not reach any member/,
  );
});

test.for(['keyv', 'keyv6'])('%s warns only of a wrong namespace', async (version, context) => {
  const warn = vitest.vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  context.onTestFinished(() => warn.mockRestore());
  const { Keyv: Version } = await importOtherCache(version);
  const storeOf = (node: Cluster) => createKeyvStore(node, { name: `script-${version}` });
  const open = (node: Cluster, namespace?: string) =>
    new Version({ store: storeOf(node), namespace });
  const seeds = [a.self.address];
  const guest = await joinCluster({ name: version, bind: '127.0.0.1:0', seeds, guest: true });
  context.onTestFinished(() => guest.leave());
  await open(a).set('k', 1);
  open(b, 'first').namespace = 'idle';
  await open(guest).delete('absent');
  await open(guest, 'idle').clear();
  expect(warn.mock.calls).toEqual([]);
  const wrong = open(guest, 'wrong');
  await wrong.delete('k');
  await wrong.clear();
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringMatching(/"wrong".*namespace: undefined/),
  ]);
});

test.for(['keyv', 'keyv6'])('%s cannot share a store with another Keyv', async (version) => {
  const { Keyv: Version } = await importOtherCache(version);
  const store = createKeyvStore(a, { name: `shared-${version}` });
  const first = new Version({ store, namespace: 'acme' });
  await first.set('k', 1);
  for (const namespace of ['other', undefined])
    expect(() => new Version({ store, namespace })).toThrow(withCode('BAD_OPTION', 'each Keyv'));
  expect(await first.get('k')).toBe(1);
});

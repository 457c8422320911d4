import { expect, onTestFinished, test, vi } from 'vitest';
import { caches, KEYS } from '../../../test/support/world-caches.ts';
import { CacheFeature } from './protocol.ts';

/** Makes `c` omit the lease from its replies, as 0.3 does. */
function omitLease(): void {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with `this` below.
  const { send } = CacheFeature.prototype;
  const spy = vi.spyOn(CacheFeature.prototype, 'send');
  spy.mockImplementation(function (this: CacheFeature, env, to, body) {
    const isOld = this.self.name === 'c' && body.kind === 'synced';
    send.call(this, env, to, isOld ? { ...body, lease: undefined } : body);
  });
  onTestFinished(() => spy.mockRestore());
}

test('a member running 0.3 is named once and gets no values, but its deletes count', async () => {
  omitLease();
  const { a, b, c, settle, warnings, world } = await caches();
  const valuesAt = async (one: typeof a) => [
    ...new Set(await settle(...KEYS.map((key) => one.get(key)))),
  ];
  await settle(...KEYS.map((key) => a.getOrLoad(key, () => 1n)));
  expect([await valuesAt(b), await valuesAt(c)]).toEqual([[1n], [undefined]]);
  await settle(c.clear());
  expect(await valuesAt(b)).toEqual([undefined]);
  await world.run(5000);
  expect(warnings).toEqual([a, b].map(() => expect.stringContaining('member c ')));
});

test("a leaver's sync takes no lease, so older entries stay usable", async () => {
  const { fill, nodes, settle } = await caches();
  await fill('old');
  await settle(nodes.c.leave());
  expect(await settle(nodes.d.cache('x').get('key0'))).toEqual(['old']);
});

import { expect, test } from 'vitest';
import { caches } from '../../../test/support/world-caches.ts';

test('an invalidation waits only for the members that have opened its cache', async () => {
  const { a, nodes, settle, world } = await caches();
  const [other] = [nodes.a.cache('y'), nodes.d.cache('y')];
  await world.run(1000);
  world.pause('d');
  const [startMs, slow] = [world.elapsedMs, other.delete('k')];
  expect(await settle(a.delete('k'))).toMatchObject([{ unconfirmed: [] }]);
  expect(world.elapsedMs - startMs).toBeLessThan(200);
  expect(await settle(slow)).toMatchObject([{ unconfirmed: ['d'] }]);
});

test('a member whose opening is unconfirmed uses no entry for some seconds', async () => {
  const { a, nodes, settle, slowly, world } = await caches();
  world.partition([['d'], ['a', 'b', 'c']]);
  const d = nodes.d.cache('x');
  await settle(d.getOrLoad('k', () => 'old'));
  const running = d.getOrLoad('l', slowly('d', 'old'));
  expect(await settle(a.clear())).toMatchObject([{ unconfirmed: [] }]);
  expect(
    await settle(
      d.get('k'),
      running,
      d.getOrLoad('l', () => 'new'),
    ),
  ).toEqual([undefined, 'old', 'new']);
  await world.run(5000);
  await settle(d.getOrLoad('k', () => 'new'));
  expect(await settle(d.get('k'), a.clear())).toMatchObject(['new', { unconfirmed: ['d'] }]);
});

test('a cache that is opened after the leave of a member takes older entries', async () => {
  const { fill, nodes, settle } = await caches();
  await fill('old');
  await settle(nodes.a.leave());
  expect(await settle(nodes.d.cache('x').get('key0'))).toEqual(['old']);
});

import { expect, onTestFinished, test, vi } from 'vitest';
import { cacheFleet } from '../../../test/support/world-caches.ts';
import { nodeId } from '../../core/index.ts';
import { Contact } from './contacts.ts';
import { CacheFeature } from './protocol.ts';
import { SAMPLE_SIZE, SyncOrder } from './sync-order.ts';

const HELD_MS = 1000;

/** Returns how often each of 28 members is asked in four rounds. */
function asksOf(change: (first: Contact) => void): number[] {
  const [self, ...contacts] = Array.from({ length: 29 }, (_, i) => {
    const contact = new Contact({ name: `n${i}`, nodeId: nodeId(i, i), tags: {} });
    return Object.assign(contact, { lease: true, syncedMs: HELD_MS });
  });
  change(contacts[0]!);
  const order = new SyncOrder({ self: self!, awaited: () => [], sharesCaches: () => true });
  const rounds = Array.from({ length: 4 }, () => order.next(contacts, HELD_MS));
  return contacts.map((one) => rounds.filter(({ skipped }) => !skipped.has(one)).length);
}

test('members take turns', () => {
  expect(new Set(asksOf(() => {}))).toEqual(new Set([1]));
});

test.for<[string, (one: Contact) => void]>([
  ['is silent', (one) => (one.state = 'silent')],
  ['has not replied since the last hold', (one) => (one.syncedMs = HELD_MS - 1)],
  ['has sent a lost message', (one) => one.vector.apply({ since: 1, version: 2, origins: [] }, 0)],
])('a member that %s is asked in every round', ([, change]) => {
  expect(asksOf(change)[0]).toBe(4);
});

test('no member waits for a busy worker that has opened only another cache', async () => {
  const { caches, nodes, settle, world } = await cacheFleet(24, 23);
  nodes['n23']!.cache('other');
  await world.run(10_000);
  world.pause('n23');
  await world.run(3000);
  for (const result of await settle(...caches.map((one) => one.delete('k'))))
    expect(result).toMatchObject({ unconfirmed: [] });
});

test.for(['owner', 'loader'])('calls stop waiting for a hung %s within 3 s', async (role) => {
  const { caches, settle, sleep, world } = await cacheFleet(32);
  const keys = Array.from({ length: 200 }, (_, i) => `key${i}`);
  // Slow loads, so that none of the following ones is overdue.
  await settle(
    ...keys.map((key) => caches[1]!.getOrLoad(`-${key}`, () => sleep('n1', 4000).then(() => 1))),
  );
  const loader = role === 'loader' ? 0 : 1;
  for (const key of keys)
    void caches[loader]!.getOrLoad(key, () => sleep(`n${loader}`, 600).then(() => 1));
  await world.run(100);
  const calls = caches.slice(2, 8).flatMap((one) => keys.map((key) => one.getOrLoad(key, () => 1)));
  await world.run(100);
  world.pause('n0');
  const startMs = world.elapsedMs;
  await settle(...calls);
  expect(world.elapsedMs - startMs).toBeLessThan(3000);
});

test('a minority that relays ages among itself stops using old entries within 5 s', async () => {
  const { caches, names, settle, world } = await cacheFleet(21);
  const everywhere = (value: string) =>
    settle(...caches.map((one) => one.getOrLoad('k', () => value)));
  await everywhere('old');
  await settle(...caches.map((one) => one.getOrLoad('kept', () => 'old')));
  world.partition([names.slice(0, 10), names.slice(10)]);
  void caches[20]!.delete('k');
  await world.run(5000);
  expect(new Set(await everywhere('new'))).toEqual(new Set(['new']));
  const kept = await settle(...caches.slice(10).map((one) => one.get('kept')));
  expect(new Set(kept)).toEqual(new Set(['old']));
});

test('misses wait at most 2 s, even if the next owners of their keys have failed too', async () => {
  const { caches, names, settle, world } = await cacheFleet(30);
  for (const name of names.slice(0, 12)) world.powerOff(name);
  const startMs = world.elapsedMs;
  const calls = caches
    .slice(12)
    .flatMap((one, i) => [0, 1, 2].map((j) => one.getOrLoad(`${i}/${j}`, () => 1)));
  expect(new Set(await settle(...calls))).toEqual(new Set([1]));
  expect(world.elapsedMs - startMs).toBeLessThanOrEqual(2000);
});

test('neither a slow load nor a failure that no miss waits for polls every member', async () => {
  const { caches, sleep, world } = await cacheFleet(20);
  const syncs = vi.spyOn(CacheFeature.prototype, 'sendSync');
  onTestFinished(() => syncs.mockRestore());
  for (const [i, one] of caches.entries())
    void one.getOrLoad('k', () => sleep(`n${i}`, 900).then(() => 1));
  await world.run(1000);
  world.pause('n0');
  await world.run(3000);
  expect(syncs.mock.calls.length).toBeLessThanOrEqual(4 * 20 * (SAMPLE_SIZE + 1));
});

import { afterEach, expect, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import { Topic } from '../../features/topics/api/topic.ts';
import { SharedTags } from './shared-tags.ts';
import { hashTag, nowMs, slotOf, TagTable } from './tag-table.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function attached(cluster: Cluster): SharedTags {
  const tags = new SharedTags(console);
  tags.attach(cluster);
  return tags;
}

async function setUp(options = {}) {
  const { world, nodes, settle } = await worldCluster(['a', 'b', 'c'], options);
  const [a, b, c] = [attached(nodes.a), attached(nodes.b), attached(nodes.c)];
  await world.run(2000);
  return { world, nodes, settle, a, b, c };
}

function neighbourOf(tag: string): string {
  const slot = slotOf(hashTag(tag));
  for (let i = 0; ; i++) if (slotOf(hashTag(`n${i}`)) === slot) return `n${i}`;
}

test('an update has reached all members when it resolves, once and only for its tag', async () => {
  const { world, settle, a, b, c } = await setUp();
  const tag = 'long'.repeat(100_000);
  await settle(a.update([tag]));
  const before = nowMs();
  await settle(b.update([tag]));
  for (const tags of [a, b, c]) expect(tags.freshness([tag], before)).toBe('expired');
  const after = nowMs();
  await world.run(60_000);
  expect(c.freshness([tag], after)).toBe('fresh');
  expect(c.freshness([neighbourOf(tag)], 0)).toBe('fresh');
});

test('the history of tags begins with the first process, and ends with the last', async () => {
  const { world, nodes } = await setUp();
  const builtMs = nowMs();
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000);
  const restart = async (...names: string[]) => {
    for (const name of names) world.crash(name);
    for (const name of names) world.restart(name);
    await world.run(20_000);
    return attached(nodes.a).knowsUpdatesSince(builtMs);
  };
  expect([await restart('a'), await restart('a', 'b', 'c')]).toEqual([true, false]);
});

test('an update after the leave warns', async () => {
  const { nodes, settle } = await setUp();
  const logger = { warn: vi.fn<(text: string) => void>() };
  const tags = new SharedTags(logger);
  tags.attach(nodes.a);
  await settle(nodes.a.leave());
  await tags.update(['x']);
  expect(logger.warn).toHaveBeenCalledOnce();
});

test.each([-3_600_000, 60_000, 3_600_000])(
  'updates cross a healed partition, with a clock off by %i ms',
  async (offsetMs) => {
    const { world, settle, a, b, c } = await setUp();
    world.wallJump('a', offsetMs);
    world.partition([['a'], ['b', 'c']]);
    await settle(a.update(['x']), b.update(['x']));
    await world.run(3_600_000);
    const before = nowMs();
    world.heal();
    await world.run(120_000);
    for (const tags of [a, b, c]) expect(tags.freshness(['x'], before)).toBe('expired');
  },
);

test('an overwritten update of a long dead member reaches cut off and new members', async () => {
  const { world, nodes, settle, a, c } = await setUp();
  world.partition([['a', 'b'], ['c']]);
  await settle(a.update(['x']), a.update([neighbourOf('x')], { expire: 3600 }));
  world.crash('a');
  await world.run(3_600_000);
  expect(c.freshness(['x'], 0)).toBe('fresh');
  world.heal();
  world.restart('a');
  await world.run(120_000);
  for (const tags of [c, attached(nodes.a)]) expect(tags.freshness(['x'], 0)).toBe('expired');
});

test.each([
  [1200, 'fresh'],
  [20_000, 'expired'],
])('%i tags expire at once, and another tag is %s', async (length, other) => {
  const { world, settle, a, b } = await setUp();
  const many = Array.from({ length }, (_, i) => `tag-${i}`);
  await settle(a.update(many));
  await world.run(5000);
  expect(many.find((tag) => b.freshness([tag], 0) !== 'expired')).toBeUndefined();
  expect(b.freshness(['other'], 0)).toBe(other);
});

test('a full table keeps an old update as an update of its slot', () => {
  const table = new TagTable();
  table.update(hashTag('x'), 0);
  for (let i = 1; i <= 70_000; i++) table.update(i * 2 ** 20, 0);
  const results = ['x', neighbourOf('x'), 'y'].map((tag) => table.freshness([hashTag(tag)], 0));
  expect(results).toEqual(['expired', 'expired', 'fresh']);
});

test('an update is sent again when a full send queue has room', async () => {
  const { world, nodes, settle, a, b } = await setUp();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.spyOn(console, 'warn').mockReturnValue();
  vi.spyOn(nodes.a.map, 'set').mockResolvedValue();
  const value = new Uint8Array(1000);
  const flood = Array.from({ length: 3000 }, async () => nodes.a.topic('other').publish(value));
  expect(await settle(...flood, a.update(['x']))).toContain('QUEUE_FULL');
  await world.run(20_000);
  await vi.advanceTimersByTimeAsync(1000);
  await world.run(2000);
  expect(b.freshness(['x'], 0)).toBe('expired');
});

test('a refused write is repeated until the map takes it, and expires entries once', async () => {
  const { world, nodes, settle, a, b } = await setUp();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const set = vi.spyOn(nodes.a.map, 'set').mockRejectedValue(new HearsayError('DATA_FULL', ''));
  await settle(a.update(['x']));
  await world.run(2000);
  const after = nowMs();
  await vi.advanceTimersByTimeAsync(5000);
  set.mockRestore();
  await vi.advanceTimersByTimeAsync(1000);
  await world.run(2000);
  expect([a, b].map((tags) => tags.freshness(['x'], after))).toEqual(['fresh', 'fresh']);
  expect(nodes.c.map.has(`hearsay/next/${slotOf(hashTag('x'))}`)).toBe(true);
  const later = vi.spyOn(nodes.a.map, 'set');
  await vi.advanceTimersByTimeAsync(5000);
  expect([warn.mock.calls.length, later.mock.calls.length]).toEqual([1, 0]);
});

test('updates that wait for a certificate reach the others after its renewal', async () => {
  const { world, nodes, settle, a, b } = await setUp();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.spyOn(console, 'warn').mockReturnValue();
  const expired = new HearsayError('BAD_IDENTITY', '');
  vi.spyOn(nodes.a.map, 'set').mockRejectedValue(expired);
  vi.spyOn(Topic.prototype, 'publish').mockRejectedValue(expired);
  const tags = ['x', neighbourOf('x'), 'y'];
  await settle(a.update(tags));
  await vi.advanceTimersByTimeAsync(5000);
  vi.restoreAllMocks();
  await vi.advanceTimersByTimeAsync(1000);
  await world.run(2000);
  expect(tags.filter((tag) => b.freshness([tag], 0) !== 'expired')).toEqual([]);
});

test('garbage from a member and a full map do not stop updates', async () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const { world, nodes, settle, a, b } = await setUp({ tuning: { mapEntriesMax: 1 } });
  await settle(
    nodes.c.map.set(`hearsay/next/${slotOf(hashTag('x'))}`, null),
    nodes.c.topic('hearsay/next').publish([null, { id: 1, hash: hashTag('z'), expireMs: 'a' }]),
  );
  await world.run(2000);
  expect(await settle(a.update(['x', 'y']))).toEqual([undefined]);
  await world.run(2000);
  expect(['x', 'y', 'z'].map((tag) => b.freshness([tag], 0))).toEqual([
    'expired',
    'expired',
    'fresh',
  ]);
  expect(warn).toHaveBeenCalledOnce();
});

test('a stale entry expires after its profile, despite a later profile', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const tags = new SharedTags(console);
  await tags.update(['x'], { expire: 10 });
  await tags.update(['x'], {});
  clock.mockReturnValue(9999);
  expect(tags.freshness(['x'], 0)).toBe('stale');
  const later = nowMs();
  clock.mockReturnValue(10_001);
  await tags.update(['x'], { expire: Infinity });
  expect([0, later].map((ms) => tags.freshness(['x'], ms))).toEqual(['expired', 'stale']);
});

/** `joinCluster` resolves when the node can be used: members, map and states are there. */
import { expect, test } from 'vitest';
import type { TopicNotice } from '../../src/features/topics/api/topic-notice.ts';
import { World, type Cluster } from '../../src/entries/testing.ts';

function textOf(notice: TopicNotice<string>): string {
  const text = notice.type === 'event' ? notice.value : notice.type;
  return notice.replayed ? `${text}, replayed` : text;
}

test.each([0, 0.1])('with loss %d a new node has all data, and its seed lists it', async (loss) => {
  for (let seed = 1; seed <= 10; seed++) {
    const world = new World({ seed, network: { loss } });
    let first!: Cluster;
    world.start('a', async ({ joinCluster, name }) => {
      first = await joinCluster({ name });
      first.state.set('role', 'first');
      await first.map.set('rate', 5);
      await first.map.set('large', new Uint8Array(200_000));
    });
    await world.run(60_000);
    const found: unknown[] = [];
    world.start('b', async ({ joinCluster, name }) => {
      const cluster = await joinCluster({ name, seeds: ['a'] });
      const large = cluster.map.get<Uint8Array>('large');
      found.push(cluster.map.get('rate'), large?.length, cluster.stateOf('a').get('role'));
      found.push(cluster.members.size, first.members.get('b')?.status);
    });
    await world.run(10_000);
    expect(found).toEqual([5, 200_000, 'first', 2, 'alive']);
  }
});

test('data that arrives too slowly can be awaited', async () => {
  const world = new World({ seed: 1, network: { bandwidth: { bitsPerSecond: 8_000_000 } } });
  world.start('a', async ({ joinCluster, name }) => {
    const { map } = await joinCluster({ name });
    await map.set('large', new Uint8Array(3_000_000));
  });
  await world.run(1000);
  const sizes: (number | undefined)[] = [];
  world.start('b', async ({ joinCluster, name }) => {
    const { map, synced } = await joinCluster({ name, seeds: ['a'], joinTimeoutMs: 1000 });
    expect(() => map.get('large')).toThrow(/still being copied/);
    await synced;
    sizes.push(map.get<Uint8Array>('large')?.length);
  });
  await world.run(60_000);
  expect(sizes).toEqual([3_000_000]);
  expect(world.log.map(({ text }) => text)).toContainEqual(expect.stringContaining('still sync'));
});

test('the first member gets earlier events as a replay if it restarts alone', async () => {
  const world = new World({ seed: 1 });
  let received: string[] = [];
  world.start('a', async ({ joinCluster, name }) => {
    received = [];
    const news = (await joinCluster({ name })).topic<string>('news');
    news.on((notice) => received.push(`listener: ${textOf(notice)}`));
    news.on((notice) => received.push(`replay: ${textOf(notice)}`), { replay: true });
  });
  let other!: Cluster;
  world.start('b', async ({ joinCluster, name }) => {
    other = await joinCluster({ name, seeds: ['a'], retry: true });
  });
  await world.run(5000);
  await world.until(other.topic('news').publish('old'));
  await world.run(5000);
  world.restart('a');
  await world.run(20_000);
  await world.until(other.topic('news').publish('new'));
  await world.run(5000);
  expect(received).toEqual(['replay: old, replayed', 'listener: new', 'replay: new']);
});

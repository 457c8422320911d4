import { afterEach, expect, test } from 'vitest';
import { runScript, startMembers, until, type Member } from './leaving.ts';

let members: readonly Member[] = [];

afterEach(async () => {
  await Promise.all(members.map(async ({ cluster }) => cluster.leave()));
});

test('1,000 events and a value of 5 MB of a program that leaves at once arrive', async () => {
  members = await startMembers();
  const value = new Uint8Array(5_000_000).fill(7);
  const { undelivered } = await runScript('script', members, async (cluster) => {
    await cluster.map.set('config', value);
    const news = cluster.topic('news');
    for (let i = 0; i < 1000; i++) {
      await news.drained();
      await news.publish(`${i}`.padEnd(1000));
    }
  });
  expect(undelivered).toBeUndefined();
  const sent = Array.from({ length: 1000 }, (_, i) => `${i}`.padEnd(1000));
  await until(() => members.every(({ events }) => events.length === sent.length));
  await until(() => members.every(({ cluster }) => cluster.map.has('config')));
  for (const { cluster, events } of members) {
    expect(events).toEqual(sent);
    expect(Buffer.compare(cluster.map.get('config') as Uint8Array, value)).toBe(0);
  }
});

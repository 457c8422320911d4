import { expect, test } from 'vitest';
import { runLeavingScript, writeEverything } from './leaving-script.ts';

test('with 10 % packet loss an event, a state key and a map key arrive', async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const run = await runLeavingScript({ seed, loss: 0.1, write: writeEverything });
    expect(run.undelivered).toBeUndefined();
    expect(run.events).toEqual([['v2'], ['v2'], ['v2']]);
    for (const cluster of run.clusters) {
      expect(cluster.map.get('version')).toBe('v2');
      expect(cluster.stateOf('script').get('role')).toBe('script');
    }
  }
});

test('a burst of 1,000 events and a value of 5 MB arrive at all others', async () => {
  const value = new Uint8Array(5_000_000).fill(7);
  const tags = { list: 'x'.repeat(100_000) };
  const { clusters, events, undelivered } = await runLeavingScript({
    seed: 1,
    write: async (cluster) => {
      cluster.setTags(tags);
      await cluster.map.set('config', value);
      const news = cluster.topic('news');
      for (let i = 0; i < 1000; i++) {
        await news.publish(`${i}`.padEnd(1000)).catch(async () => {
          await news.drained();
          await news.publish(`${i}`.padEnd(1000));
        });
      }
    },
  });
  expect(undelivered).toBeUndefined();
  const sent = Array.from({ length: 1000 }, (_, i) => `${i}`.padEnd(1000));
  expect(events).toEqual([sent, sent, sent]);
  for (const cluster of clusters) {
    expect(Buffer.compare(cluster.map.get('config') as Uint8Array, value)).toBe(0);
    expect(cluster.members.get('script')).toMatchObject({ status: 'left', tags });
  }
});

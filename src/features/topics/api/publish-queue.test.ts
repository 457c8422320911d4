/** Publishers at full rate, as programs see them. */
import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { Cluster } from '../../../cluster/cluster.ts';

const WAIT = { wait: true };
const TEXT = 'x'.repeat(200);
const numbers = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

/** The numbers of the received events, and a text for each gap. */
function listen(cluster: Cluster, replay = false): unknown[] {
  const got: unknown[] = [];
  cluster
    .topic('t')
    .on((notice) => got.push(notice.type === 'gap' ? 'gap' : notice.seq), { replay });
  return got;
}

async function start(count: number, options = {}) {
  const names = numbers(count).map((i) => `n${i}`);
  const all = await worldCluster(names, options);
  const received = names.map((name) => listen(all.nodes[name]!));
  await all.world.run(3000);
  return { ...all, received, topic: all.nodes['n1']!.topic('t') };
}

test.each([
  { members: 3, channels: true, count: 20_000, size: 200 },
  { members: 3, channels: true, count: 400, size: 45_000 },
  { members: 3, channels: false, count: 300, size: 45_000 },
  { members: 14, channels: true, count: 12_000, size: 200 },
  { members: 14, channels: true, count: 400, size: 45_000 },
])('a publisher that waits causes no gap: %o', async ({ members, channels, count, size }) => {
  const { received, topic, world } = await start(members, { tuning: { channels } });
  const value = new Uint8Array(size);
  void (async () => {
    for (let i = 0; i < count; i++) await topic.publish(value, WAIT);
  })();
  await world.run(channels ? 3000 : 25_000);
  for (const got of received) expect(got.join()).toBe(numbers(count).join());
});

test('waiting calls keep their order and their values, and others are refused', async () => {
  const { nodes, settle, topic } = await start(2);
  const values: unknown[] = [];
  nodes['n2']!.topic<unknown[]>('t').on(({ value }) => values.push(value?.[0]));
  const reused = [0, TEXT];
  const calls = numbers(3000).map((i) => topic.publish(reused.fill(i, 0, 1), WAIT));
  const refused = [topic.publish(0), topic.publish(new Uint8Array(70_000), WAIT)];
  const results = await settle(...refused, topic.drained(), ...calls);
  expect(results.slice(0, 3)).toEqual(['QUEUE_FULL', 'EVENT_TOO_LARGE', undefined]);
  expect(results.at(-1)).toEqual({ origin: 'n1', seq: 3000 });
  await settle(nodes['n1']!.leave());
  expect(values).toEqual(numbers(3000));
});

test('waiting calls reject when the node stops', async () => {
  const { nodes, settle, topic, world } = await start(2);
  world.apply({ type: 'pause', node: 'n2' });
  const calls = numbers(3000).map(() => topic.publish(TEXT, WAIT));
  const results = await settle(topic.drained(), calls.at(-1)!, ...calls, nodes['n1']!.leave());
  expect(results.slice(0, 2)).toEqual(['NOT_RUNNING', 'NOT_RUNNING']);
});

test('a replay has the last 4,096 events, although the log holds more', async () => {
  const { nodes, settle, topic, world } = await start(2);
  await settle(...numbers(6000).map((i) => topic.publish(i, WAIT)));
  await world.run(1000);
  const replays = [listen(nodes['n2']!, true)];
  world.start('late', async ({ joinCluster }) => {
    replays.push(listen(await joinCluster({ name: 'late', seeds: ['n1'] }), true));
  });
  await world.run(5000);
  const expected = ['gap', ...numbers(6000).slice(-4096)];
  expect(replays).toEqual([expected, expected]);
});

test('in a small cluster each member gets one copy, from the publisher', async () => {
  const { nodes, settle, topic, world } = await start(5);
  await settle(topic.publish(1), topic.publish(2));
  await world.run(1000);
  await settle(...numbers(3000).map((i) => topic.publish(i, WAIT)));
  await world.run(1000);
  const sent = numbers(5).map((i) => nodes[`n${i}`]!.counters().protocol.events?.sent);
  expect(sent).toEqual([4 * 3002, 0, 0, 0, 0]);
});

test.each([true, false])(
  'a slow member holds a publisher up for about ten seconds (channels: %s)',
  async (channels) => {
    const { received, topic, world } = await start(3, { tuning: { channels } });
    const value = new Uint8Array(channels ? 60_000 : 200);
    const perStep = channels ? 2 : 30;
    world.apply({ type: 'slow', byMs: 300, node: 'n3' });
    const rate = async (seconds: number): Promise<number> => {
      const before = received[1]!.length;
      for (let step = 0; step < seconds * 50; step++) {
        for (let i = 0; i < perStep; i++) topic.publish(value).catch(() => {});
        await world.run(20);
      }
      return (received[1]!.length - before) / seconds / 50 / perStep;
    };
    await rate(4);
    expect(await rate(4)).toBeLessThan(0.8);
    await rate(6);
    expect(await rate(10)).toBeGreaterThan(0.97);
  },
);

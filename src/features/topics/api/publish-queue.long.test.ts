/** Publishers at full rate, as programs see them. */
import { expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { stoppedError } from '../../../core/index.ts';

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
  { members: 3, count: 20_000, size: 200 },
  { members: 3, count: 400, size: 45_000 },
  { members: 14, count: 12_000, size: 200 },
  { members: 14, count: 400, size: 45_000 },
])('a publisher that waits causes no gap: %o', async ({ members, count, size }) => {
  const { received, topic, world } = await start(members);
  const value = new Uint8Array(size);
  void (async () => {
    for (let i = 0; i < count; i++) await topic.publish(value, WAIT);
  })();
  await world.run(3000);
  for (const got of received) expect(got.join()).toBe(numbers(count).join());
});

test('large events wait for channels that are slow to open', async () => {
  const { received, topic, world } = await start(3);
  const value = new Uint8Array(100_000);
  for (const node of ['n1', 'n2', 'n3']) world.apply({ type: 'tcp-port', node, is: 'rejects' });
  for (let i = 0; i < 500; i++) void topic.publish(value, WAIT);
  await world.run(1700);
  for (const node of ['n1', 'n2', 'n3']) world.apply({ type: 'tcp-port', node, is: 'sound' });
  await world.run(15_000);
  for (const got of received) expect(got.join()).toBe(numbers(500).join());
});

test.each([3000, 10_000])('no call is refused after a pause of %i ms', async (pauseMs) => {
  const { received, topic, world } = await start(3);
  const calls = [];
  for (let ms = -500; ms < pauseMs + 2000; ms += 2) {
    if (ms === 0) world.apply({ type: 'pause', node: 'n3' });
    if (ms === pauseMs) world.apply({ type: 'resume', node: 'n3' });
    for (let i = 0; i < 4; i++) calls.push(topic.publish(TEXT).catch(() => {}));
    await world.run(2);
  }
  await world.run(5000);
  for (const got of received) expect(got.join()).toBe(numbers(calls.length).join());
});

test('waiting calls keep their order and their values, and others are refused', async () => {
  const { nodes, settle, topic } = await start(2);
  const values: unknown[] = [];
  nodes['n2']!.topic<unknown[]>('t').on(({ value }) => values.push(value?.[0]));
  const reused = [0, TEXT];
  const calls = numbers(3000).map((i) => topic.publish(reused.fill(i, 0, 1), WAIT));
  const refused = [topic.publish(0), topic.publish(new Uint8Array(2 ** 20 + 1), WAIT)];
  const results = await settle(...refused, topic.drained(), ...calls);
  expect(results.slice(0, 3)).toEqual(['QUEUE_FULL', 'EVENT_TOO_LARGE', undefined]);
  expect(results.at(-1)).toEqual({ origin: 'n1', seq: 3000 });
  await settle(nodes['n1']!.leave());
  expect(values).toEqual(numbers(3000));
});

test.each([
  { members: 3, count: 5000, size: 200 },
  { members: 3, count: 400, size: 45_000 },
  { members: 14, count: 3000, size: 200 },
])('leave() hands over the calls that wait: %o', async ({ members, count, size }) => {
  const { nodes, received, settle, topic, world } = await start(members);
  const value = new Uint8Array(size);
  const calls = numbers(count).map(() => topic.publish(value, WAIT));
  const results = await settle(nodes['n1']!.leave(), topic.publish(0, WAIT), ...calls);
  expect(results.slice(0, 2)).toEqual([{ reason: 'left' }, 'NOT_RUNNING']);
  expect(results.at(-1)).toEqual({ origin: 'n1', seq: count });
  await world.run(3000);
  for (const got of received) expect(got.join()).toBe(numbers(count).join());
});

test('calls that still wait when the node has left reject, and count as undelivered', async () => {
  const { nodes, settle, topic, world } = await start(2, { leaveTimeoutMs: 500 });
  world.apply({ type: 'pause', node: 'n2' });
  const calls = numbers(3000).map(() => topic.publish(TEXT, WAIT));
  const last = calls.at(-1)!.catch(({ message }) => message);
  const results = await settle(topic.drained(), last, ...calls, nodes['n1']!.leave());
  expect(results.slice(0, 2)).toEqual(['NOT_RUNNING', stoppedError('publish').message]);
  expect(results.at(-1)).toMatchObject({ undelivered: { events: 3000 } });
});

test.each([
  { members: 3, size: 200 },
  { members: 3, size: 16_000 },
  { members: 14, size: 16_000 },
])('a publisher that waits leaves room for other topics: %o', async ({ members, size }) => {
  const { nodes, topic, world } = await start(members);
  world.apply({ type: 'bandwidth', node: 'n2', bitsPerSecond: 20_000_000 });
  const value = new Uint8Array(size);
  void (async () => {
    for (;;) await topic.publish(value, WAIT);
  })();
  const codes: string[] = [];
  for (let i = 0; i < 20; i++) {
    await world.run(20);
    nodes['n1']!.topic('other')
      .publish(i)
      .catch(({ code }) => codes.push(code));
  }
  await world.run(20);
  expect(codes).toEqual([]);
});

test('a flood on another topic is refused, and does not hold waiting calls up', async () => {
  const { nodes, topic, world } = await start(2);
  world.apply({ type: 'bandwidth', node: 'n1', bitsPerSecond: 50_000_000 });
  const value = new Uint8Array(30_000);
  const done = { waiting: 0, refused: 0 };
  for (let i = 0; i < 150; i++) void topic.publish(value, WAIT).then(() => done.waiting++);
  for (let step = 0; step < 40; step++) {
    for (let i = 0; i < 50; i++)
      nodes['n1']!.topic('other')
        .publish(value)
        .catch(() => done.refused++);
    await world.run(100);
  }
  expect(done.waiting).toBe(150);
  expect(done.refused).toBeGreaterThan(500);
});

test('large events wait at a third of the size at which they are refused', async () => {
  const accepted = async (options: { wait?: boolean }): Promise<number> => {
    const { received, topic, world } = await start(2);
    world.apply({ type: 'pause', node: 'n2' });
    for (let i = 0; i < 200; i++) topic.publish(new Uint8Array(2 ** 15), options).catch(() => {});
    await world.run(10);
    return received[0]!.length;
  };
  expect([await accepted(WAIT), await accepted({})]).toEqual([64, 192]);
});

test.each([
  { pauseMs: 2200, count: 600, size: 45_000 },
  { pauseMs: 2600, count: 600, size: 45_000, losesFlows: true },
  { pauseMs: 3000, count: 12_000, size: 1000 },
])(
  'a paused member gets what its queue holds: %o',
  async ({ pauseMs, count, size, losesFlows }) => {
    const { received, settle, topic, world } = await start(4);
    const value = new Uint8Array(size);
    await settle(topic.publish(1), topic.publish(2));
    await world.run(1000);
    world.apply({ type: 'pause', node: 'n4' });
    void (async () => {
      for (let i = 0; i < count; i++) await topic.publish(value, WAIT);
    })();
    await world.run(pauseMs);
    if (losesFlows) world.apply({ type: 'forget-flows' });
    world.apply({ type: 'resume', node: 'n4' });
    await world.run(8000);
    for (const got of received) expect(got.join()).toBe(numbers(count + 2).join());
  },
);

test('a paused member holds a publisher up only once', async () => {
  const { received, settle, topic, world } = await start(3, { preset: 'wan' });
  await settle(topic.publish(1), topic.publish(2));
  await world.run(1000);
  world.apply({ type: 'pause', node: 'n3' });
  for (let step = 0; step < 60; step++) {
    for (let i = 0; i < 10; i++) void topic.publish(new Uint8Array(45_000), WAIT);
    await world.run(100);
    if (step > 22) expect(received[1]).toHaveLength(12 + step * 10);
  }
  world.apply({ type: 'resume', node: 'n3' });
  await world.run(3000);
  expect(received[2]!.join()).toBe(numbers(602).join());
});

test.each([
  { count: 5000, size: 200 },
  { count: 400, size: 45_000 },
])('a pause before the channel opens delays little: %o', async ({ count, size }) => {
  const { received, topic, world } = await start(3, { preset: 'wan' });
  world.apply({ type: 'pause', node: 'n3' });
  for (let i = 0; i < count; i++) void topic.publish(new Uint8Array(size), WAIT);
  await world.run(2500);
  expect(received[1]).toHaveLength(count);
  await world.run(3000);
  world.apply({ type: 'resume', node: 'n3' });
  await world.run(5000);
  expect(received[2]!.join()).toBe(numbers(count).join());
});

test('a member whose TCP stops working gets the events by packets', async () => {
  const { received, settle, topic, world } = await start(2);
  await settle(topic.publish(1), topic.publish(2));
  await world.run(1000);
  for (const node of ['n1', 'n2']) world.apply({ type: 'tcp-port', node, is: 'drops' });
  world.apply({ type: 'forget-flows' });
  for (let i = 0; i < 40; i++) {
    void topic.publish(i);
    await world.run(100);
  }
  expect(received[1]!.join()).toBe(numbers(42).join());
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

test.each([
  { members: 3, size: 60_000, perStep: 2 },
  { members: 3, isTcpBlocked: true, size: 200, perStep: 30 },
  { members: 6, isTcpBlocked: true, size: 200, perStep: 30 },
  { members: 6, isTcpBlocked: true, size: 1000, perStep: 10 },
])(
  'a slow member holds a publisher up for about ten seconds: %o',
  async ({ members, isTcpBlocked, size, perStep }) => {
    const { nodes, received, topic, world } = await start(members);
    if (isTcpBlocked) for (const node of Object.keys(nodes)) world.tcpPort(node, 'drops');
    const value = new Uint8Array(size);
    const rate = async (seconds: number): Promise<number> => {
      const before = received[1]!.length;
      for (let step = 0; step < seconds * 50; step++) {
        for (let i = 0; i < perStep; i++) topic.publish(value).catch(() => {});
        await world.run(20);
      }
      return (received[1]!.length - before) / seconds / 50 / perStep;
    };
    await rate(1);
    world.apply({ type: 'slow', byMs: 300, node: 'n3' });
    await rate(4);
    expect(await rate(4)).toBeLessThan(0.8);
    await rate(6);
    expect(await rate(10)).toBeGreaterThan(0.97);
  },
);

test('of many large events at once, 64 MiB wait and arrive, and others are refused', async () => {
  const { received, settle, topic, world } = await start(2);
  const value = new Uint8Array(2 ** 20);
  const results = await settle(...numbers(200).map(() => topic.publish(value, WAIT)));
  expect(results.slice(66)).toEqual(numbers(134).map(() => 'QUEUE_FULL'));
  await world.run(1000);
  expect(received[1]).toEqual(numbers(66));
});

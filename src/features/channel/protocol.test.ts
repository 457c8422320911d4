import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { callers } from '../../../test/support/channel-callers.ts';

async function trio(options = {}) {
  const warnings: string[] = [];
  const warn = (text: string): void => void warnings.push(text);
  const logger = { debug() {}, info() {}, warn, error: warn };
  const all = await worldCluster(['a', 'b', 'c'], { logger, ...options });
  all.nodes.b.receive('echo', ({ from, payload }) => [from, payload]);
  const relays = () => warnings.filter((text) => text.includes('relaying'));
  return { ...all, ...all.nodes, relays };
}

test.each(['before', 'after'])(
  'a third member relays if two are cut off %s their first message',
  async (when) => {
    const { a, relays, settle, world } = await trio();
    if (when === 'after') await settle(a.send('b', 'echo', 0));
    world.apply({ type: 'pair-cut', pairs: [['a', 'b']] });
    const large = 'x'.repeat(1_000_000);
    expect(await settle(a.send('b', 'echo', 1), a.send('b', 'echo', large))).toEqual([
      ['a', 1],
      ['a', large],
    ]);
    await world.run(30_000);
    expect(await settle(a.send('b', 'echo', 2, { timeoutMs: 100 }))).toEqual([['a', 2]]);
    expect(relays().filter((text) => text.includes('member b'))).toHaveLength(1);

    // The direct way is found again, while the relay still works.
    world.apply({ type: 'heal' });
    for (let i = 0; i < 10; i++) {
      await settle(a.send('b', 'echo'));
      await world.run(1000);
    }
    world.apply({ type: 'pause', node: 'c' });
    expect(await settle(a.send('b', 'echo', 3, { timeoutMs: 100 }))).toEqual([['a', 3]]);
  },
);

test('a relay carries the messages that were lost on the direct way', async () => {
  const { a, settle, world } = await trio();
  await settle(a.send('b', 'echo', 0));
  world.pairCut([['a', 'b']]);
  expect(await settle(a.send('b', 'echo', 1))).toEqual([['a', 1]]);
});

test('a paused member causes no relay', async () => {
  const { a, relays, settle, world } = await trio();
  await settle(a.send('b', 'echo', 0));
  world.apply({ type: 'pause', node: 'b' });
  const reply = a.send('b', 'echo', 1);
  await world.run(2500);
  world.apply({ type: 'resume', node: 'b' });
  expect([await settle(reply), relays()]).toEqual([[['a', 1]], []]);
});

test('`tuning.channels` is an unknown option', async () => {
  await expect(trio({ tuning: { channels: false } })).rejects.toMatchObject({
    cause: withCode('BAD_OPTION', 'unknown option `channels`'),
  });
});

test('the first message of a turn leaves alone, except right after a burst', () => {
  const isolated = new IsolatedNode().startAmong('a');
  isolated.receive('a', { type: 'channel-hello' });
  const request = { id: 0, to: 'a', name: 'n', payload: new Uint8Array(1), timeoutMs: 5000 };
  const batchesOf = (count: number) => {
    const start = isolated.sent.length;
    for (let i = 0; i < count; i++) isolated.command((node, env) => node.direct.send(env, request));
    isolated.run(1);
    return isolated.sent
      .slice(start)
      .flatMap(({ message }) => ('messages' in message ? [message.messages.length] : []));
  };
  expect([40, 40, 5].map(batchesOf)).toEqual([[1, 39], [32, 8], [5]]);
  isolated.run(5);
  expect(batchesOf(5)).toEqual([1, 4]);
});

function openChannel() {
  const { call, caller, message, simulation } = callers();
  const { channels, peer } = caller;
  simulation.apply({ type: 'crash', node: 'n0' }); // It would relay.
  call(6);
  const send = (forMs = 10_000) =>
    simulation.host('n1').call((_node, env) => channels.send(env, peer, message, env.now + forMs));
  const runUntil = (isDone: () => boolean) => {
    for (let ms = 0; ms < 10_000 && !isDone(); ms++) simulation.run(1);
    expect(isDone()).toBe(true);
  };
  return { channels, peer, runUntil, send, simulation };
}

test('a leave also awaits the messages that wait for room', () => {
  const { channels, runUntil, send } = openChannel();
  let admitted = 0;
  while (send().state === 'admitted') admitted++;
  const last = Array.from({ length: admitted }, send).at(-1)!;
  runUntil(channels.mark());
  expect([last.state, last.isPast]).toEqual(['admitted', true]);
});

test.for([10_000, 2500])(
  'a leave skips a stalled member until it answers: deadline of %i ms',
  (forMs) => {
    const { channels, peer, runUntil, send, simulation } = openChannel();
    simulation.apply({ type: 'pause', node: 'n2' });
    const first = send(forMs);
    runUntil(channels.mark());
    expect(first.isPast).toBe(false);
    simulation.run(1000);
    simulation.apply({ type: 'resume', node: 'n2' });
    runUntil(() => first.isPast && channels.statusOf(peer).isOpen);
    send();
    expect(channels.mark()()).toBe(false);
  },
);

test('a cache value and a query have no effect if they expire behind large messages', async () => {
  const { a, b, settle, world } = await trio({ preset: 'wan' });
  const [writer, reader] = [a, b].map((node) => node.cache('x', { ttlMs: 12_000 }));
  const keys = Array.from({ length: 20 }, (_, i) => `key${i}`);
  let answers = 0;
  b.answer('count', () => ++answers);
  await world.run(5000);
  world.apply({ type: 'pause', node: 'b' });
  for (let i = 0; i < 2; i++) void a.send('b', 'echo', 'x'.repeat(600_000), { timeoutMs: 60_000 });
  await world.run(10);
  a.query('count', 'x'.repeat(5000));
  for (const key of keys) void writer!.set(key, 'old');
  await world.run(12_500);
  world.apply({ type: 'resume', node: 'b' });
  await world.run(500);
  const values = await settle(...keys.map((key) => reader!.get(key)));
  expect([values.includes('old'), answers]).toEqual([false, 0]);
});

test('a message stops waiting for a channel after waitMs, even before its deadline', () => {
  const { caller, message, simulation } = callers();
  simulation.apply({ type: 'pause', node: 'n2' });
  const deliveries = [500, undefined].map((waitMs) =>
    simulation
      .host('n1')
      .call((_node, env) =>
        caller.channels.send(env, caller.peer, message, env.now + 10_000, waitMs),
      ),
  );
  simulation.run(1000);
  expect(deliveries.map(({ state }) => state)).toEqual(['dropped', 'waiting']);
});

test('a message sent by a handler does not overtake one that waited for the channel', () => {
  const isolated = new IsolatedNode().startAmong('a');
  const { channels } = isolated.node.feature({
    codecs: [],
    create: (_view, _shared, channels) => ({ channels, handleMessage() {} }),
  });
  const receipt = (id: string) => ({ type: 'query-receipt', id: id.repeat(16), of: 'query' });
  const [first, second] = [receipt('1'), receipt('2')];
  isolated.command((_node, env) => channels.send(env, isolated.route('a'), first));
  isolated.node.queries.handleMessage = (env, from) => void channels.send(env, from, second);

  // This batch opens the channel, and its handler runs before waiting messages are released.
  const flags = { hasGap: false, wantsAck: false };
  const header = { ...flags, ack: 0, oldest: 0, seq: 0, sentMs: 0 };
  isolated.receive('a', { type: 'channel-batch', ...header, messages: [receipt('0')] });
  const sent = isolated.sent.flatMap(({ message }) =>
    'messages' in message ? message.messages : [],
  );
  expect(sent).toEqual([first, second]);
});

import { expect, test } from 'vitest';
import { echoHost } from '../../../test/live/net/echo-host.ts';
import { Network } from '../../core/network/network.ts';
import { ANYONE } from '../../core/index.ts';
import { DelayLine } from './delay-line.ts';
import { Impairments } from './impairments.ts';

test('nothing is impaired by default', () => {
  const impairments = new Impairments();
  impairments.set({});
  expect([impairments.isOn, impairments.settings]).toEqual([false, undefined]);
  impairments.set({ loss: 1 });
  expect(impairments.packetMs('out', '127.0.0.1:1')).toBeLessThan(0);
  impairments.set(undefined);
  expect(impairments.isOn).toBe(false);
  expect(impairments.packetMs('out', '127.0.0.1:1')).toBe(0);
});

test('a cut applies to an address or an IP, in one direction or both', () => {
  const impairments = new Impairments();
  const passes = (address: string) =>
    (['in', 'out'] as const).map((way) => impairments.packetMs(way, address) >= 0);
  impairments.set({ cut: ['127.0.0.1:5', '::ffff:10.0.0.1', '[::1]:7'], mode: 'reject' });
  expect(passes('127.0.0.1:5')).toEqual([false, false]);
  expect(passes('127.0.0.1:6')).toEqual([true, true]);
  expect(passes('10.0.0.1:9')).toEqual([false, false]);
  expect(passes('[::1]:7')).toEqual([false, false]);
  expect(impairments.streamCut('out', '127.0.0.1:5')).toBe('reject');
  impairments.set({ cut: ['127.0.0.1:5'], direction: 'in' });
  expect(passes('127.0.0.1:5')).toEqual([false, true]);
  expect(impairments.streamCut('out', '127.0.0.1:5')).toBe('drop');
  impairments.set({ block: ['tcp'], direction: 'in' });
  expect(impairments.streamCut('out', '127.0.0.1:5')).toBeUndefined();
  expect(impairments.streamCut('in', '127.0.0.1:5')).toBe('drop');
});

test('a node simulates its part of a network: packets to others, with their latency', () => {
  const network = new Network<string>({ latency: { type: 'constant', ms: 10 } });
  const impairments = new Impairments();
  impairments.simulate(network, '127.0.0.1:1');
  network.setDelay(5, '127.0.0.1:2');
  network.partitions.cutOneWay('', ['127.0.0.1:1'], ['127.0.0.1:3'], 'drop');
  const delays = [2, 3, 4].map((port) => impairments.packetMs('out', `127.0.0.1:${port}`));
  expect(delays).toEqual([15, -1, 10]);
  expect(impairments.packetMs('in', '127.0.0.1:2')).toBe(0);
  expect(impairments.streamMs('out', '127.0.0.1:2')).toBe(15);
  expect(impairments.streamCut('in', '127.0.0.1:3')).toBe('drop');
  expect(impairments.refusalMs('127.0.0.1:2')).toBe(30);
  impairments.set({ delayMs: 7, direction: 'out' });
  expect(impairments.refusalMs('127.0.0.1:2')).toBe(7);
  impairments.set(undefined);
  expect(impairments.refusalMs('127.0.0.1:2')).toBe(0);
});

test('invalid settings are refused with the name of the option', () => {
  const impairments = new Impairments();
  const refuses = (settings: object) =>
    expect(() => impairments.set(settings)).toThrow(
      expect.objectContaining({ code: 'BAD_OPTION' }),
    );
  for (const loss of [-1, 1.5, NaN]) refuses({ loss });
  for (const delayMs of [-1, 10_001, NaN]) refuses({ delayMs });
  refuses({ jitterMs: Infinity });
  refuses({ cut: ['web-2'] });
  expect(impairments.isOn).toBe(false);
});

test('with a loss of 30 % streams still deliver everything', async () => {
  const b = await echoHost();
  // With some seeds, a connection loses so many segments that it times out.
  const a = await echoHost({ impairments: new Impairments(1) });
  a.host.impairments.set({ loss: 0.3, direction: 'out' });
  for (let i = 0; i < 1000; i++) {
    a.send(b.address, b.host.nodeId, { type: 'push', way: 'packet', text: String(i) });
  }
  a.ask(b, 'stream', 'control');
  await a.received('stream');
  expect(a.host.counters.packetsImpaired).toBeGreaterThan(220);
  expect(a.host.counters.packetsImpaired).toBeLessThan(380);
});

test('a packet that is lost on its way was sent', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  a.host.impairments.set({ loss: 1 });
  a.send(b.address, b.host.nodeId, { type: 'push', way: 'packet', text: 'lost' });
  const { packetBytesOut, packetsImpaired, packetsOut } = a.host.counters;
  expect([packetsOut.message, packetsImpaired]).toEqual([1, 1]);
  expect(packetBytesOut).toBeGreaterThan(0);
});

test('a cut drops packets and breaks streams until it ends', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  a.ask(b, 'before', 'control');
  await a.received('before');
  a.host.impairments.set({ cut: [b.address], mode: 'reject' });
  a.ask(b, 'x', 'packet');
  a.ask(b, 'x', 'control', 1);
  expect((await a.failed(1)).why).toBe('refused');
  b.ask(a, 'y', 'bulk', 2);
  expect((await b.failed(2)).why).toBe('lost');
  expect(b.events.filter((event) => event.type === 'received')).toHaveLength(1);
  a.host.impairments.set(undefined);
  for (const way of ['packet', 'control', 'bulk'] as const) {
    a.send(b.address, ANYONE, { type: 'ask', way, text: way });
    await a.received(way);
  }
});

test('blocked UDP does not affect streams, and blocked TCP does not affect packets', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  a.host.impairments.set({ block: ['udp'] });
  a.ask(b, 'stream', 'control');
  await a.received('stream');
  a.host.impairments.set({ block: ['tcp'], mode: 'reject' });
  a.ask(b, 'packet');
  await a.received('packet');
  a.ask(b, 'x', 'control', 1);
  expect((await a.failed(1)).why).toBe('refused');
});

test('delayed messages arrive in both directions, and streams keep their order', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  a.host.impairments.set({ delayMs: 5, jitterMs: 20 });
  for (let i = 0; i < 50; i++) {
    a.ask(b, String(i), 'control');
    a.ask(b, `p${i}`);
  }
  await Promise.all(Array.from({ length: 50 }, async (_, i) => a.received(`p${i}`)));
  await a.received('49');
  const order = b.events.flatMap((event) =>
    event.type === 'received' && event.message.way === 'control'
      ? [Number(event.message.text)]
      : [],
  );
  expect(order).toEqual(Array.from({ length: 50 }, (_, i) => i));
});

test('a delay line keeps the order, and runs actions without a delay at once', async () => {
  const line = new DelayLine();
  const done: number[] = [];
  line.run(0, () => done.push(0));
  expect(done).toEqual([0]);
  await new Promise<void>((resolve) => {
    line.run(10, () => done.push(1));
    line.run(0, () => done.push(2));
    line.run(1, () => {
      done.push(3);
      resolve();
    });
  });
  expect(done).toEqual([0, 1, 2, 3]);
});

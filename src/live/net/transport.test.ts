/** Nodes without UDP send their packets over streams. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { echoHost } from '../../../test/live/net/echo-host.ts';
import { ANYONE, portOf } from '../../core/index.ts';
import { drawSecret } from './secret.ts';

const WAYS = ['packet', 'control', 'bulk'] as const;

test('a node without UDP has an address that begins with tcp://', async () => {
  const a = await echoHost({ transport: 'tcp' });
  expect(a.address).toMatch(/^tcp:\/\/127\.0\.0\.1:\d+$/);
  const udp = createSocket('udp4').bind(portOf(a.address), '127.0.0.1');
  await once(udp, 'listening');
  udp.close();
});

test.each([
  ['tcp', 'tcp', undefined],
  ['tcp', 'udp', undefined],
  ['udp', 'tcp', undefined],
  ['tcp', 'tcp', drawSecret()],
  ['udp', 'tcp', drawSecret()],
] as const)(
  'a node with %s exchanges messages with a node with %s',
  async (here, there, secret) => {
    const keys = secret === undefined ? {} : { secret };
    const a = await echoHost({ transport: here, ...keys });
    const b = await echoHost({ transport: there, ...keys });
    for (const way of WAYS) {
      a.send(b.address, ANYONE, { type: 'ask', way, text: way });
      expect(await a.received(way)).toMatchObject({ address: b.address, nodeId: b.host.nodeId });
      b.ask(a, `back by ${way}`, way);
      await b.received(`back by ${way}`);
    }
    expect([a.host.counters.packetBytesOut, b.host.counters.packetBytesOut]).toEqual([0, 0]);
    expect(a.host.counters.packetsStreamed).toBe(2);
    expect(b.host.counters.dials).toBe(0); // What a has opened serves both.
  },
);

test('without UDP, packets are dropped if too much data waits', async () => {
  const [a, b] = [await echoHost({ transport: 'tcp' }), await echoHost()];
  const text = 'x'.repeat(1300);
  for (let i = 0; i < 200; i++) {
    a.send(b.address, b.host.nodeId, { type: 'push', way: 'packet', text });
  }
  expect(a.host.counters.packetsDropped).toBeGreaterThan(100);
  a.ask(b, 'after', 'control');
  await a.received('after');
  expect(a.events.filter(({ type }) => type === 'unreachable')).toEqual([]);
});

test('without UDP, a packet fails only with `gone`', async () => {
  const [a, b] = [await echoHost({ transport: 'tcp' }), await echoHost()];
  const before = b.host.nodeId;
  b.host.restart();
  a.send(b.address, before, { type: 'ask', way: 'packet', text: 'x' });
  expect((await a.failed(0)).why).toBe('gone');
  await b.host.stop();
  a.send(b.address, before, { type: 'ask', way: 'packet', text: 'x' });
  a.send(b.address, before, { type: 'ask', way: 'control', text: 'x' }, 1);
  expect((await a.failed(1)).why).toBe('refused');
  expect(a.events.filter(({ type }) => type === 'unreachable')).toHaveLength(2);
});

test('the longest unused of more than 64 packet streams is closed', async () => {
  const hub = await echoHost();
  const others = await Promise.all(
    Array.from({ length: 70 }, async () => echoHost({ transport: 'tcp' })),
  );
  for (const other of others) {
    other.ask(hub, 'x');
    await other.received('x');
  }
  expect(hub.host.streamCount).toBeLessThanOrEqual(64);
  hub.ask(others[0]!, 'again');
  await hub.received('again');
});

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { instanceContext } from '../../../test/live/net/instance-context.ts';
import { DatagramPacer, PER_TURN_MAX } from './datagram-pacer.ts';

test('a full queue drops new datagrams, and still sends the queued ones', async () => {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  const context = instanceContext(() => 0);
  const pacer = new DatagramPacer([socket], context);
  const address = `127.0.0.1:${socket.address().port}`;
  const room = PER_TURN_MAX + 4096;
  for (let i = 0; i < room + 10; i++) pacer.send(Uint8Array.of(1), address);
  expect(context.counters).toMatchObject({ packetBytesOut: PER_TURN_MAX, packetsDropped: 10 });
  await expect.poll(() => context.counters.packetBytesOut, { timeout: 10_000 }).toBe(room);
});

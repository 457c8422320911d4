import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { echoHost } from '../../../test/live/net/echo-host.ts';
import { dial } from '../../../test/live/net/raw-peer.ts';
import {
  ANYONE,
  PACKET_BYTES_MAX,
  Xoshiro128,
  startPacket,
  ByteReader,
  ByteWriter,
  endPacket,
  decodePacket,
  PacketKind,
  portOf,
  readGone,
  writeGreeting,
  writeNodeId,
} from '../../core/index.ts';
import type { NodeId, PacketHeader } from '../../core/index.ts';
import { hashCluster } from './system-random.ts';

const RAW_ID: NodeId = 'aaaaaaaaaaaaaaaa';

/** A UDP socket that sends any bytes at once. */
async function raw(): Promise<Socket> {
  const lookup = (ip: string, _options: unknown, done: Lookup): void => done(null, ip, 4);
  const socket = createSocket({ type: 'udp4', lookup, recvBufferSize: 1 << 20 });
  await new Promise<void>((resolve) => {
    socket.bind(0, '127.0.0.1', resolve);
  });
  onTestFinished(() => void socket.close());
  return socket;
}

type Lookup = (error: NodeJS.ErrnoException | null, address: string, family: number) => void;

function packet(header: Partial<PacketHeader>, body: (to: ByteWriter) => void): Uint8Array {
  const to = new ByteWriter();
  const whole = { kind: PacketKind.Message, sender: RAW_ID, receiver: ANYONE, claimed: undefined };
  startPacket(to, { ...whole, ...header });
  body(to);
  endPacket(to);
  return to.copy();
}

function push(text: string, receiver: NodeId, header: Partial<PacketHeader> = {}): Uint8Array {
  return packet({ receiver, ...header }, (to) => {
    to.u8(2);
    to.u8(0);
    to.text(text);
  });
}

async function until(done: () => boolean): Promise<void> {
  await vi.waitUntil(done, { interval: 1, timeout: 4000 });
}

test('after a pause, received packets are handled before overdue timers', async () => {
  const a = await echoHost();
  const socket = await raw();
  await until(() => a.host.counters.turnsWaited === 0);
  a.host.call((_protocol, env) => env.after(20, 1));
  for (let i = 0; i < 300; i++) {
    socket.send(push(String(i), a.host.nodeId), portOf(a.address), '127.0.0.1');
  }
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  await a.waitFor((event) => event.type === 'woken');
  const types = a.events.map((event) => event.type);
  expect(types.indexOf('woken')).toBe(300);
  expect(a.host.counters.timersLate).toBe(1);
});

test('a packet for another nodeId gets a `gone` answer, at a limited rate', async () => {
  const a = await echoHost();
  const socket = await raw();
  const answers: Uint8Array[] = [];
  socket.on('message', (data) => answers.push(data));
  for (let i = 0; i < 30; i++) {
    socket.send(push('x', 'cccccccccccccccc'), portOf(a.address), '127.0.0.1');
  }
  await until(() => a.host.counters.misdirected === 30 && answers.length === 10);
  const reader = new ByteReader();
  const header = decodePacket(answers[0] ?? new Uint8Array(), reader);
  expect(header).toEqual({
    kind: PacketKind.Gone,
    sender: a.host.nodeId,
    receiver: RAW_ID,
    claimed: undefined,
  });
  expect(readGone(reader)).toBe('cccccccccccccccc');
  expect(a.host.counters.packetsOut.gone).toBe(10);
  expect(a.events).toEqual([]); // Not reported, because it is usual after a restart.
});

test('a `gone` answer is accepted only for a route with a recent send', async () => {
  const a = await echoHost();
  const socket = await raw();
  const place = `127.0.0.1:${socket.address().port}`;
  const gone = (meant: NodeId, header: Partial<PacketHeader> = {}): Uint8Array =>
    packet({ kind: PacketKind.Gone, receiver: a.host.nodeId, ...header }, (to) => {
      writeNodeId(to, meant);
    });
  a.send(place, 'cccccccccccccccc', { type: 'push', way: 'packet', text: 'x' });
  a.host.call((_protocol, env) => env.keep(a.host.book.peer(place, 'dddddddddddddddd')));
  const tell = (data: Uint8Array): void => socket.send(data, portOf(a.address), '127.0.0.1');
  tell(gone('dddddddddddddddd')); // A known route without a recent send.
  tell(gone('eeeeeeeeeeeeeeee')); // An unknown route.
  tell(gone('cccccccccccccccc', { claimed: '127.0.0.1:1' })); // From another address.
  tell(gone('cccccccccccccccc', { receiver: 'ffffffffffffffff' })); // For another receiver.
  tell(gone(RAW_ID)); // The sender itself.
  tell(gone('cccccccccccccccc'));
  await a.failed(0);
  expect(a.events.filter((event) => event.type === 'unreachable')).toEqual([
    { type: 'unreachable', to: place, token: 0, why: 'gone' },
  ]);
  expect(a.host.counters.goneIgnored).toBe(3);
  expect(a.host.counters.rejected).toEqual({ 'gone-answer': 2 });
});

test('a hello uses no memory, and the welcome is not longer', async () => {
  const a = await echoHost();
  const socket = await raw();
  let bytes = 0;
  let answers = 0;
  socket.on('message', (data) => {
    bytes += data.length;
    answers++;
  });
  const before = a.host.book.stats;
  const hello = packet({ kind: PacketKind.Hello }, (to) => {
    writeGreeting(to, { clusterHash: hashCluster('test'), nonce: 7 });
  });
  for (let i = 0; i < 100; i++) {
    if (i % 20 === 0) await turn();
    socket.send(hello, portOf(a.address), '127.0.0.1');
  }
  await until(() => answers === 100);
  expect(bytes).toBe(100 * hello.length);
  expect(a.host.book.stats).toEqual(before);
});

test('the advertised address names the sender, and its route lapses with the handler', async () => {
  const a = await echoHost();
  const socket = await raw();
  const before = a.host.book.stats.routes;
  const data = push('x', a.host.nodeId, { claimed: '[2001:db8::1]:7' });
  socket.send(data, portOf(a.address), '127.0.0.1');
  expect(await a.received('x', 'push')).toMatchObject({
    address: '[2001:db8::1]:7',
    nodeId: RAW_ID,
  });
  expect(a.host.book.stats.routes).toBe(before);
});

test('the largest message arrives, also with an advertised address', async () => {
  const [a, b] = [await echoHost({ advertise: { ip: '2001:db8::1', port: 7 } }), await echoHost()];
  const text = 'x'.repeat(PACKET_BYTES_MAX - 4);
  a.host.call((protocol, env) => {
    const to = a.host.book.peer(b.address, b.host.nodeId);
    protocol.send(env, to, { type: 'push', way: 'packet', text });
  });
  expect((await b.received(text, 'push')).address).toBe('[2001:db8::1]:7');
});

test('a packet to an unreachable IP family is counted', async () => {
  const a = await echoHost();
  a.send('[2001:db8::1]:7', RAW_ID, { type: 'push', way: 'packet', text: 'x' });
  expect(a.host.counters.unroutable).toBe(1);
});

/** Changes, cuts or invents bytes, often with a valid checksum. */
function mutate(data: Uint8Array, random: Xoshiro128): Uint8Array {
  const choice = random.below(8);
  if (choice === 0) return Uint8Array.from({ length: random.below(64) }, () => random.below(256));
  if (choice === 1) return data.slice(0, random.below(data.length));
  const changed = data.slice();
  for (let i = random.below(4); i >= 0; i--) changed[random.below(data.length)] = random.below(256);
  if (choice < 5) return changed;
  const to = new ByteWriter();
  to.bytes(changed.subarray(0, random.below(4) === 0 ? random.below(data.length) : -4));
  endPacket(to);
  return to.copy();
}

test('100,000 invalid packets change nothing, and cause few reports', async () => {
  const a = await echoHost();
  const socket = await raw();
  const random = new Xoshiro128(2026);
  const { nodeId } = a.host;
  const greeting = { clusterHash: hashCluster('test'), nonce: 7 };
  const bases = [
    push('some text', nodeId),
    push('some text', nodeId, { claimed: '10.0.0.1:5' }),
    packet({ kind: PacketKind.Hello }, (to) => writeGreeting(to, greeting)),
    packet({ kind: PacketKind.Welcome, receiver: nodeId }, (to) => writeGreeting(to, greeting)),
    packet({ kind: PacketKind.Gone, receiver: nodeId }, (to) => writeNodeId(to, RAW_ID)),
  ] as const;
  const before = a.host.book.stats;
  for (let sent = 0; sent < 100_000; sent++) {
    const base = bases[random.below(bases.length)] ?? bases[0];
    socket.send(mutate(base, random), portOf(a.address), '127.0.0.1');
    // The host reads 32 packets per turn. With fewer, none is lost.
    if (sent % 25 === 24) await turn();
  }
  const { counters } = a.host;
  await until(() => counters.inputs === 100_000);
  const { message, hello, welcome, gone } = counters.packetsIn;
  const rejected = Object.values(counters.rejected).reduce((sum, count) => sum + count, 0);
  const heard = a.events.filter((event) => event.type === 'received').length;
  // A message is delivered or rejected by the codec. A hello of another cluster counts twice.
  const twice = message - heard + (counters.rejected['wrong-cluster'] ?? 0);
  expect(rejected - twice + message + hello + welcome + gone + counters.misdirected).toBe(100_000);
  expect(Object.keys(counters.rejected).sort()).toEqual([
    'checksum',
    'gone-answer',
    'greeting',
    'header',
    'key',
    'kind',
    'length',
    'message',
    'version',
    'wrong-cluster',
  ]);
  expect(a.events.filter((event) => event.type === 'rejected').length).toBeLessThan(300);
  expect(a.events.filter((event) => event.type === 'unreachable')).toEqual([]);
  expect({ ...a.host.book.stats, slots: 0 }).toEqual({ ...before, slots: 0 });
  expect(a.host.book.stats.slots).toBeLessThan(before.slots + 8);
});

test('invalid stream data changes nothing', async () => {
  const a = await echoHost();
  const random = new Xoshiro128(7);
  for (let round = 0; round < 40; round++) {
    await Promise.all(
      Array.from({ length: 10 }, async () => {
        const socket = await dial(a.address);
        const closed = once(socket, 'close');
        socket.resume();
        const length = 16 + random.below(5000);
        socket.end(Uint8Array.from({ length }, () => random.below(256)));
        await closed;
      }),
    );
  }
  await until(() => a.host.streamCount === 0);
  expect(a.host.counters.rejected).toEqual({ length: expect.any(Number) as number });
  expect(a.host.counters.accepts).toBe(400);
  expect(a.host.counters.framesIn).toBe(0);
});

/** Encrypted hosts on loopback, and a relay between them that has no key. */
import { createSocket, type Socket } from 'node:dgram';
import { expect, onTestFinished, test, vi } from 'vitest';
import { echoHost, type EchoHost } from '../../../test/live/net/echo-host.ts';
import { ANYONE, type Address, portOf } from '../../core/index.ts';
import { drawSecret, parseKey, parseSecret } from './secret.ts';

const secret = drawSecret();

async function until(done: () => boolean): Promise<void> {
  await vi.waitUntil(done, { interval: 2, timeout: 5000 });
}

/** Returns a secret with another key id. */
function otherSecret(): string {
  const text = drawSecret();
  return parseSecret(text).id === parseSecret(secret).id ? otherSecret() : text;
}

/** A relay that records packets, and sends any. */
class Middle {
  readonly seen: Uint8Array[] = [];
  readonly #socket: Socket;
  /** Destination of received packets. */
  forward: EchoHost | undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (data) => {
      this.seen.push(Uint8Array.from(data));
      if (this.forward !== undefined) this.send(data, this.forward);
    });
  }

  static async open(): Promise<Middle> {
    const socket = createSocket({ type: 'udp4', recvBufferSize: 1 << 20 });
    await new Promise<void>((resolve) => {
      socket.bind(0, '127.0.0.1', resolve);
    });
    onTestFinished(() => void socket.close());
    return new Middle(socket);
  }

  get address(): Address {
    return `127.0.0.1:${this.#socket.address().port}`;
  }

  send(data: Uint8Array, to: EchoHost): void {
    this.#socket.send(data, portOf(to.address), '127.0.0.1');
  }
}

const rejected = (of: EchoHost, reason: string): number => of.host.counters.rejected[reason] ?? 0;

/** The packets of `a` contain its address, so they are valid from any source. */
async function between(): Promise<{ a: EchoHost; b: EchoHost; middle: Middle }> {
  const middle = await Middle.open();
  const advertise = { ip: '127.0.0.1', port: portOf(middle.address) };
  const [a, b] = [await echoHost({ secret, advertise }), await echoHost({ secret })];
  return { a, b, middle };
}

/** Sends a message to `b` through the relay. Returns the packet. */
async function record(a: EchoHost, b: EchoHost, middle: Middle, text: string): Promise<Uint8Array> {
  const before = middle.seen.length;
  a.send(middle.address, b.host.nodeId, { type: 'push', way: 'packet', text });
  await until(() => middle.seen.length > before);
  return middle.seen[before]!;
}

/** Makes `b` keep a route to `a`, so that it needs no challenge. */
function know(b: EchoHost, a: EchoHost): void {
  b.host.call((_protocol, env) => env.keep(b.host.book.peer(a.address, a.host.nodeId)));
}

const heard = (of: EchoHost, text: string): number =>
  of.events.filter((event) => event.type === 'received' && event.message.text === text).length;

test('only nodes with the key can exchange packets and streams', async () => {
  const [a, b, plain] = [await echoHost({ secret }), await echoHost({ secret }), await echoHost()];
  a.ask(b, 'packet');
  await a.received('packet');
  a.ask(b, 'stream', 'control');
  await a.received('stream');
  plain.ask(b, 'psst');
  await b.rejected('plain');
  a.ask(plain, 'psst');
  await plain.rejected('key');
  plain.ask(b, 'psst', 'control', 7);
  expect((await plain.failed(7)).why).toBe('lost');
  await plain.rejected('wrong-key');
  a.ask(plain, 'psst', 'control', 8);
  expect((await a.failed(8)).why).toBe('lost');
  await a.rejected('wrong-key');
  expect([heard(b, 'psst'), heard(plain, 'psst')]).toEqual([0, 0]);
});

test('nodes with different keys cannot connect, and both report the reason', async () => {
  const [a, b] = [await echoHost({ secret }), await echoHost({ secret: otherSecret() })];
  a.ask(b, 'packet');
  await b.rejected('key');
  a.ask(b, 'stream', 'control', 1);
  expect((await a.failed(1)).why).toBe('lost');
  await a.rejected('wrong-key');
  expect([heard(b, 'packet'), heard(b, 'stream')]).toEqual([0, 0]);
});

test('nodes of different clusters with the same key cannot connect', async () => {
  const [a, b] = [await echoHost({ secret }), await echoHost({ secret, cluster: 'other' })];
  a.send(b.address, ANYONE, { type: 'push', way: 'packet', text: 'hello' });
  await a.rejected('wrong-cluster');
  await b.rejected('wrong-cluster');
  a.ask(b, 'packet'); // With the known nodeId, so without a hello.
  await b.rejected('auth');
  a.ask(b, 'stream', 'control', 1);
  await a.failed(1);
  expect([heard(b, 'hello'), heard(b, 'packet'), heard(b, 'stream')]).toEqual([0, 0, 0]);
});

test('replayed and late packets are rejected', async () => {
  const { a, b, middle } = await between();
  know(b, a);
  const first = await record(a, b, middle, 'first');
  const second = await record(a, b, middle, 'second');
  middle.send(second, b);
  middle.send(first, b); // Out of order, but not a replay.
  for (let i = 0; i < 10; i++) middle.send(i % 2 === 0 ? first : second, b);
  await until(() => rejected(b, 'replay') === 10);
  expect([heard(b, 'first'), heard(b, 'second')]).toEqual([1, 1]);
  const old = await record(a, b, middle, 'old');
  for (let i = 0; i < 1100; i++) {
    a.send(middle.address, b.host.nodeId, { type: 'push', way: 'packet', text: `${i}` });
  }
  await until(() => middle.seen.length >= 1103);
  middle.send(middle.seen.at(-1)!, b);
  await b.received('1099', 'push');
  middle.send(old, b);
  await b.rejected('late');
  expect(heard(b, 'old')).toBe(0);
});

test('packets from another address, reflected and changed packets are rejected', async () => {
  const [a, b, middle] = [
    await echoHost({ secret }),
    await echoHost({ secret }),
    await Middle.open(),
  ];
  know(b, a);
  const data = await record(a, b, middle, 'text'); // Does not contain the address of a.
  middle.send(data, b);
  await b.rejected('auth');
  middle.send(data, a);
  await a.rejected('reflected');
  expect(heard(b, 'text')).toBe(0);
  expect(a.host.counters.packetsOut.gone).toBe(0);
});

test('an unknown sender must answer a challenge before its packets are delivered', async () => {
  const { a, b, middle } = await between();
  const data = await record(a, b, middle, 'delayed');
  await a.host.stop();
  const before = b.host.book.stats;
  for (let i = 0; i < 20; i++) middle.send(data, b);
  await until(() => b.host.counters.challenges === 1 && b.host.counters.heldDropped > 0);
  expect(heard(b, 'delayed')).toBe(0);
  expect(b.host.book.stats).toEqual(before);
  const [c, d] = [await echoHost({ secret }), await echoHost({ secret })];
  c.ask(d, 'alive');
  await c.received('alive');
  expect([c.host.counters.challenges, d.host.counters.challenges]).toEqual([0, 1]);
  c.ask(d, 'again');
  await c.received('again');
  expect(d.host.counters.challenges).toBe(1);
});

test('packets of a member are accepted without a challenge', async () => {
  const [a, b] = [await echoHost({ secret }), await echoHost({ secret })];
  know(b, a);
  a.ask(b, 'hello');
  await a.received('hello');
  expect(b.host.counters.challenges).toBe(0);
});

test('packets with forged nodeIds use no memory', async () => {
  const { a, b, middle } = await between();
  const data = await record(a, b, middle, 'text');
  const before = b.host.book.stats;
  for (let i = 0; i < 2000; i++) {
    const forged = data.slice();
    const view = new DataView(forged.buffer);
    view.setUint16(4, view.getUint16(4) ^ (i + 1));
    middle.send(forged, b);
    // Waits for each batch, because a full receive buffer would drop packets.
    if (i % 20 === 19) await until(() => rejected(b, 'auth') + rejected(b, 'unknown') === i + 1);
  }
  expect(b.host.book.stats).toEqual(before);
  expect(b.host.counters.challenges).toBe(0);
  expect(b.events.filter((event) => event.type === 'rejected').length).toBeLessThan(5);
});

test('after a leap of the clock, no packet counter is used again', async () => {
  const { a, b, middle } = await between();
  middle.forward = b;
  know(b, a);
  const counterOf = (packet: Uint8Array): number => Buffer.from(packet).readUIntBE(18, 6);
  const before = counterOf(await record(a, b, middle, 'before'));
  const realNow = Date.now;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => realNow() + 3_600_000);
  const after = counterOf(await record(a, b, middle, 'after'));
  clock.mockRestore();
  expect(after - before).toBeGreaterThan(3_600_000 * 1000);
  expect(counterOf(await record(a, b, middle, 'again'))).toBe(after + 1);
  await until(() => heard(b, 'again') === 1);
});

test.each([secret, 'none'])('a key can be changed node by node, from %s', async (first) => {
  const next = otherSecret();
  const hosts = [await echoHost({ secret: first }), await echoHost({ secret: first })] as const;
  const [a, b] = hosts;
  const old = parseKey(first).fingerprint;
  const talk = async (round: string): Promise<void> => {
    for (const [x, y] of [[a, b] as const, [b, a] as const]) {
      x.ask(y, `packet ${round}`);
      x.ask(y, `stream ${round}`, 'control');
      await Promise.all([x.received(`packet ${round}`), x.received(`stream ${round}`)]);
    }
  };
  await talk('before');
  for (const { host: one } of hosts) one.keyring.add(parseSecret(next));
  await talk('added');
  a.host.keyring.use(parseSecret(next).fingerprint);
  await talk('half used');
  b.host.keyring.use(parseSecret(next).fingerprint);
  await talk('used');
  a.host.keyring.remove(old);
  a.host.forgetKey(old);
  await until(() => a.host.streamCount === 0);
  await talk('half removed');
  b.host.keyring.remove(old);
  b.host.forgetKey(old);
  await talk('removed');
  const late = await echoHost({ secret: first });
  late.ask(a, 'late');
  await a.rejected(first === 'none' ? 'plain' : 'key');
  for (const one of hosts) {
    expect(one.events.filter(({ type }) => type === 'unreachable')).toEqual([]);
  }
});

test('packets to the own address are no attack, and find the earlier instance gone', async () => {
  const [a, b] = [await echoHost({ secret }), await echoHost({ secret })];
  a.send(a.address, ANYONE, { type: 'push', way: 'packet', text: 'to a seed' });
  const earlier = b.host.nodeId;
  a.host.call((_, env) => env.keep(a.host.book.peer(a.address, earlier)));
  a.send(a.address, earlier, { type: 'push', way: 'packet', text: 'to a member' });
  await until(() => a.host.counters.failures.gone > 0);
  expect(a.host.counters.rejected).toEqual({});
});

test('a packet to an earlier instance that is already forgotten is not an attack', async () => {
  const [a, b] = [await echoHost({ secret }), await echoHost({ secret })];
  const earlier = a.send(a.address, b.host.nodeId, { type: 'push', way: 'packet', text: 'late' });
  a.host.call((_, env) => env.forget(earlier));
  await until(() => a.host.counters.datagrams > 0);
  expect(a.host.counters).toMatchObject({ goneIgnored: 1, failures: { gone: 0 } });
  expect(a.host.counters.rejected).toEqual({});
});

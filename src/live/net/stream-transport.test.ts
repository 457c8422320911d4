import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { echoHost, type EchoHost } from '../../../test/live/net/echo-host.ts';
import type { EchoEvent } from '../../../test/live/net/echo.ts';
import {
  answerOpen,
  dial,
  openFrame,
  RawServer,
  RAW_NODE_ID,
} from '../../../test/live/net/raw-peer.ts';
import {
  ANYONE,
  STREAM_QUEUE_BYTES_MAX,
  encodeFrame,
  FRAME_BYTES_MAX,
  FrameKind,
  ipOf,
  portOf,
} from '../../core/index.ts';
import { connectionLimits } from './connection-pool.ts';
import { dialFailure } from './dial-failure.ts';

async function server(...listen: Parameters<typeof RawServer.listen>): Promise<RawServer> {
  const made = await RawServer.listen(...listen);
  onTestFinished(() => made.destroy());
  return made;
}

const push = { type: 'push', way: 'control', text: 'x' } as const;

function failures(of: EchoHost): unknown[] {
  return of.events.flatMap((event) => {
    return event.type === 'unreachable' ? [[event.token, event.why]] : [];
  });
}

test('a send to a closed port fails with `refused`', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  await b.host.stop();
  a.ask(b, 'x', 'control', 1);
  expect(await a.failed(1)).toMatchObject({ to: b.address, why: 'refused' });
  expect(a.host.counters.failures).toEqual({ refused: 1, gone: 0, lost: 0, local: 0 });
});

test('seeds that start after a refused dial do not look like a firewall', async () => {
  const a = await echoHost();
  for (const token of [1, 2, 3]) {
    const { address, host: absent } = await echoHost();
    await absent.stop();
    a.send(address, ANYONE, push, token);
    await a.failed(token);
    const seed = await echoHost({ bind: { ip: ipOf(address), port: portOf(address) } });
    seed.ask(a, 'started');
    await seed.received('started');
  }
  expect(a.events.filter(({ type }) => type === 'streams-blocked')).toEqual([]);
});

test('`afterSent` allows to send any amount, part by part', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const parts = 30; // 1.8 MB. A connection that is being opened queues 1 MB.
  const sendPart = (number: number): void => {
    const text = `${number}`.padEnd(60_000);
    const to = a.send(b.address, b.host.nodeId, { type: 'push', way: 'bulk', text }, number);
    if (number < parts) a.host.call((_, env) => env.afterSent(to, 'bulk', 1, number + 1));
  };
  a.host.on((event) => {
    if (event.type === 'woken') sendPart(event.arg);
  });
  sendPart(1);
  await b.received(`${parts}`.padEnd(60_000), 'push');
  expect(b.events).toHaveLength(parts);
  expect(failures(a)).toEqual([]);
});

test('`afterSent` also calls after a failed send', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const to = a.send(b.address, b.host.nodeId, { ...push, way: 'bulk' }, 1);
  await b.host.stop();
  a.host.call((_, env) => env.afterSent(to, 'bulk', 1, 5));
  await a.waitFor(
    (event): event is Extract<EchoEvent, { type: 'woken' }> => event.type === 'woken',
  );
});

test('a send fails with `lost` if a new connection is closed at once', async () => {
  const a = await echoHost();
  const raw = await server((socket) => socket.destroy());
  a.send(raw.address, RAW_NODE_ID, push, 1);
  expect((await a.failed(1)).why).toBe('lost');
  expect([raw.accepted, failures(a)]).toEqual([1, [[1, 'lost']]]);
});

test('a send fails with `lost` if another program answers', async () => {
  const a = await echoHost();
  const raw = await server((socket) => socket.write('HTTP/1.1 400 Bad Request\r\n\r\n'));
  a.send(raw.address, RAW_NODE_ID, push, 1);
  expect((await a.failed(1)).why).toBe('lost');
  expect(a.host.counters.rejected).toEqual({ length: 1 });
});

test('a send fails with `gone` if another instance answers', async () => {
  const a = await echoHost();
  const silent = await server((socket) => answerOpen(socket, silent.address));
  a.send(silent.address, 'bbbbbbbbbbbbbbbb', push, 1);
  a.send(silent.address, 'bbbbbbbbbbbbbbbb', push, 2);
  await a.failed(2);
  expect(failures(a)).toEqual([
    [1, 'gone'],
    [2, 'gone'],
  ]);
});

test('a member at another address is no proof that the dialled one has ended', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  // As a wrong NAT rule does, this leads the streams for one member to another one.
  const nat = await server((socket) => {
    const diverted = connect({ host: ipOf(b.address), port: portOf(b.address) });
    diverted.on('error', () => {});
    socket.pipe(diverted).pipe(socket);
  });
  a.send(nat.address, 'bbbbbbbbbbbbbbbb', push, 1);
  expect((await a.failed(1)).why).toBe('lost');
});

test('a send is repeated if an open connection closes without a reply', async () => {
  const a = await echoHost();
  const heard: string[] = [];
  const raw = await server((socket, connection) => {
    answerOpen(socket, raw.address, (_frame, count) => {
      heard.push(`${connection}.${count}`);
      // The reply completes the first send. The second gets none.
      if (connection === 1 && count === 1) socket.write(encodeFrame(FrameKind.Message, answer));
      if (connection === 1 && count === 2) socket.destroy();
      if (connection === 2) socket.write(encodeFrame(FrameKind.Message, answer));
    });
  });
  const answer = Uint8Array.of(2, 1, 1, 0x61);
  a.send(raw.address, RAW_NODE_ID, push, 1);
  await a.received('a', 'push');
  a.events.length = 0;
  a.send(raw.address, RAW_NODE_ID, push, 2);
  await a.received('a', 'push');
  expect(heard).toEqual(['1.1', '1.2', '2.1']);
  expect(failures(a)).toEqual([]);
});

test('a repeated send reports its failure once', async () => {
  const a = await echoHost();
  const raw = await server((socket) => {
    answerOpen(socket, raw.address, (_frame, count) => {
      if (count === 1) socket.write(encodeFrame(FrameKind.Message, Uint8Array.of(2, 1, 1, 0x61)));
      else socket.destroy();
    });
  });
  a.send(raw.address, RAW_NODE_ID, push, 1);
  await a.received('a', 'push');
  raw.close();
  a.send(raw.address, RAW_NODE_ID, push, 2);
  a.send(raw.address, RAW_NODE_ID, push, 3);
  await a.failed(3);
  expect(failures(a)).toEqual([
    [2, 'refused'],
    [3, 'refused'],
  ]);
});

test('sends arrive in order, also those from before the connection was open', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  for (let i = 0; i < 200; i++) a.send(b.address, ANYONE, { ...push, text: String(i) }, 5);
  await b.received('199', 'push');
  const order = b.events.map((event) =>
    event.type === 'received' ? Number(event.message.text) : -1,
  );
  expect(order).toEqual(Array.from({ length: 200 }, (_, i) => i));
  expect([a.host.counters.dials, b.host.streamCount]).toEqual([1, 1]);
});

test('each lane has a connection of its own, also for replies', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  a.ask(b, 'one', 'control');
  a.ask(b, 'two', 'bulk');
  await Promise.all([a.received('one'), a.received('two')]);
  expect([a.host.counters.dials, b.host.counters.dials]).toEqual([2, 0]);
});

test('two nodes that dial each other at the same time get all replies', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  for (let i = 0; i < 20; i++) {
    a.ask(b, `a${i}`, 'control', 1);
    b.ask(a, `b${i}`, 'control', 1);
  }
  await Promise.all([a.received('a19'), b.received('b19')]);
  for (const one of [a, b]) {
    expect(failures(one)).toEqual([]);
    const answers = one.events.filter((e) => e.type === 'received' && e.message.type === 'answer');
    expect(answers).toHaveLength(20);
  }
});

test('after a simultaneous dial, both nodes keep the same connection and the order', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const texts = Array.from({ length: 300 }, (_, i) => String(i));
  for (const text of texts) {
    a.send(b.address, b.host.nodeId, { ...push, text }, 1);
    b.send(a.address, a.host.nodeId, { ...push, text }, 1);
    await new Promise((resolve) => setImmediate(resolve));
  }
  for (const one of [a, b]) {
    await one.received('299', 'push');
    expect(one.events.map((event) => event.type === 'received' && event.message.text)).toEqual(
      texts,
    );
    await expect.poll(() => one.host.streamCount).toBe(1);
    expect(one.host.counters.dials).toBe(1);
  }
});

test('a later connection of the other node wins, despite a late message on the first', async () => {
  const a = await echoHost();
  const ask = encodeFrame(FrameKind.Message, Uint8Array.of(0, 1, 1, 0x61));
  const answers: number[] = [];
  const open = async (number: number) => {
    const socket = await dial(a.address);
    onTestFinished(() => void socket.destroy());
    socket.write(openFrame('127.0.0.1:1', a.host.nodeId));
    await once(socket, 'data');
    return socket.on('data', () => answers.push(number));
  };
  const [first, second] = [await open(1), await open(2)];
  for (const [i, socket] of [first, second, first].entries()) {
    socket.write(ask);
    await expect.poll(() => answers.length).toBe(i + 1);
  }
  expect(answers).toEqual([1, 2, 2]);
});

test('a send fails with `local` if too much data waits', async () => {
  const a = await echoHost();
  const raw = await server((socket) => socket.pause());
  const text = 'x'.repeat(65_000);
  for (let token = 1; token <= 400; token++) {
    a.send(raw.address, RAW_NODE_ID, { ...push, text }, token);
  }
  expect(failures(a)).toEqual([]);
  expect((await a.failed(400)).why).toBe('local');
  const local = a.host.counters.failures.local;
  const waiting = (400 - local) * text.length;
  expect(waiting).toBeLessThan(STREAM_QUEUE_BYTES_MAX + FRAME_BYTES_MAX);
});

test('a connection without a valid open frame is rejected', async () => {
  const a = await echoHost();
  const message = encodeFrame(FrameKind.Message, Uint8Array.of(0, 1, 1, 0x61));
  const tooLong = Uint8Array.of(0, 0, 0x20, 0, 1);
  const twice = openFrame('127.0.0.1:1', a.host.nodeId);
  for (const bytes of [message, tooLong, Uint8Array.of(...twice, ...twice)]) {
    const socket = await dial(a.address);
    socket.resume();
    socket.write(bytes);
    await once(socket, 'close');
  }
  expect(a.host.counters.rejected).toEqual({ unopened: 1, length: 1, open: 1 });
  expect(a.events.filter((event) => event.type === 'received')).toEqual([]);
});

test('connections without an open frame are closed if there are too many', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const limit = connectionLimits().unidentifiedPerIp;
  const silent = await Promise.all(Array.from({ length: limit + 16 }, async () => dial(a.address)));
  for (const socket of silent) socket.resume();
  b.ask(a, 'served', 'control');
  await b.received('served');
  expect(a.host.counters.rejected['unknown']).toBeGreaterThanOrEqual(16);
  expect(a.host.streamCount).toBeLessThanOrEqual(limit + 1);
  for (const socket of silent) socket.destroy();
});

test.each([
  ['ECONNREFUSED', 'refused'],
  ['EMFILE', 'local'],
  ['ENFILE', 'local'],
  ['ENOBUFS', 'local'],
  ['EADDRNOTAVAIL', 'local'],
  ['ECONNRESET', 'lost'],
  ['EHOSTUNREACH', 'lost'],
  ['ENETUNREACH', 'lost'],
  ['ETIMEDOUT', 'lost'],
  ['', 'lost'],
])('a dial error %j is reported as %s', (code, why) => {
  expect(dialFailure(code)).toBe(why);
});

test.each([
  ['256', 512],
  ['1024', 512],
  ['3000', 1500],
  ['524288', 2048],
  ['unlimited', 2048],
])('a process with %s open files has %i connections', (soft, all) => {
  const limits = `Max processes  99  99  processes\nMax open files  ${soft}  524288  files\n`;
  expect(connectionLimits(limits).all).toBe(all);
});

test('a system that does not show its limits gets the highest ones', () => {
  expect(connectionLimits('')).toEqual({ all: 2048, unidentified: 512, unidentifiedPerIp: 256 });
});

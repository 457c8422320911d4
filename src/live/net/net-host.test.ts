import { expect, test, vi } from 'vitest';
import { echoHost } from '../../../test/live/net/echo-host.ts';
import {
  echo,
  echoCodec,
  type EchoMessage,
  type EchoProtocol,
} from '../../../test/live/net/echo.ts';
import { RouteBook } from '../../core/transport/route-book.ts';
import { ANYONE, portOf, UsageError, type Codec } from '../../core/index.ts';
import { closeSockets, openSockets } from './sockets.ts';

test.each(['packet', 'control', 'bulk'] as const)(
  'a message and its reply arrive by %s',
  async (way) => {
    const [a, b] = [await echoHost(), await echoHost()];
    a.ask(b, 'hello', way);
    const answer = await a.received('hello');
    expect([answer.address, answer.nodeId]).toEqual([b.address, b.host.nodeId]);
    const question = await b.received('hello', 'ask');
    expect([question.address, question.nodeId]).toEqual([a.address, a.host.nodeId]);
  },
);

test('a message to an address without a nodeId gets a reply with the nodeId', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  for (const way of ['packet', 'control'] as const) {
    a.send(b.address, ANYONE, { type: 'ask', way, text: way });
    expect((await a.received(way)).nodeId).toBe(b.host.nodeId);
  }
  expect(a.host.counters.packetsOut).toEqual({ message: 1, hello: 1, welcome: 0, gone: 0 });
  expect(b.host.counters.packetsOut).toEqual({ message: 1, hello: 0, welcome: 1, gone: 0 });
  expect(b.host.counters.dials).toBe(0); // The reply used the connection of the request.
});

test('other nodes see the advertised address', async () => {
  const [a, b] = [await echoHost({ advertise: { ip: '127.0.0.9', port: 9 } }), await echoHost()];
  for (const way of ['packet', 'control'] as const) {
    a.ask(b, way, way);
    expect((await b.received(way, 'ask')).address).toBe('127.0.0.9:9');
  }
  expect((await a.received('control')).address).toBe(b.address);
});

test('after a move, both ports answer, and all messages name the new one', async () => {
  const [a, b] = [await echoHost({ advertise: { ip: '127.0.0.1' } }), await echoHost()];
  const ways = ['packet', 'control', 'bulk'] as const;
  for (const way of ways) b.ask(a, way, way);
  for (const way of ways) await b.received(way);
  const before = a.address;
  const sockets = await openSockets([{ ip: '127.0.0.1', port: 0 }]);
  const after = sockets.places[0]!;
  a.host.moveTo(sockets, after);
  for (const way of ways) {
    a.ask(b, `moved ${way}`, way);
    expect((await b.received(`moved ${way}`, 'ask')).address).toBe(after);
    for (const address of [before, after]) {
      b.send(address, ANYONE, { type: 'ask', way, text: `${address} ${way}` });
      expect((await b.received(`${address} ${way}`)).address).toBe(after);
    }
  }
  await a.host.stop();
  const binds = [before, after].map((address) => ({ ip: '127.0.0.1', port: portOf(address) }));
  await closeSockets(await openSockets(binds));
});

test('each instance is disposed of once, after its last event', async () => {
  const buried: EchoProtocol[] = [];
  let toldBefore = 0;
  const bury = (protocol: EchoProtocol): void => {
    buried.push(protocol);
    toldBefore = one.events.length;
  };
  const one = await echoHost({ design: { ...echo, bury } });
  const lives = [one.host.protocol];
  one.host.restart();
  lives.push(one.host.protocol);
  await vi.waitFor(() => expect(buried).toEqual(lives.slice(0, 1)));
  one.host.call((_protocol, env) => env.stop('done'));
  await one.waitFor((event) => event.type === 'stopped');
  await one.host.stop();
  await vi.waitFor(() => expect(buried).toEqual(lives));
  expect(one.events.slice(0, toldBefore).map(({ type }) => type)).toContain('stopped');
});

test('nodes of another cluster are rejected, and both sides report it', async () => {
  const [a, b] = [await echoHost(), await echoHost({ cluster: 'other' })];
  a.send(b.address, ANYONE, { type: 'ask', way: 'packet', text: 'x' });
  await Promise.all([a.rejected('wrong-cluster'), b.rejected('wrong-cluster')]);
  expect(a.host.counters.heldDropped).toBe(1);
  a.send(b.address, ANYONE, { type: 'ask', way: 'control', text: 'x' }, 7);
  expect((await a.failed(7)).why).toBe('lost');
  expect(a.host.counters.rejected['wrong-cluster']).toBe(2);
  expect(b.host.counters.rejected['wrong-cluster']).toBe(2);
});

test('after a restart, packets and streams to the old instance fail with `gone`', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const before = b.host.nodeId;
  a.ask(b, 'first', 'control');
  await a.received('first');
  b.host.restart();
  expect(b.host.nodeId).not.toBe(before);
  a.send(b.address, before, { type: 'ask', way: 'packet', text: 'x' });
  expect((await a.failed(0)).why).toBe('gone');
  expect(a.host.counters).toMatchObject({ dials: 1, dialsOpened: 1 });
  a.send(b.address, before, { type: 'ask', way: 'control', text: 'x' }, 8);
  expect((await a.failed(8)).why).toBe('gone');
  expect(a.host.counters.dialsFailed).toEqual({ refused: 0, gone: 1, lost: 0, local: 0 });
  expect(a.host.counters.messagesOut['ask']).toMatchObject({ packets: 1, streamed: 2 });
  a.ask(b, 'second', 'control');
  expect((await a.received('second')).nodeId).toBe(b.host.nodeId);
  expect(b.events.filter((event) => event.type === 'received')).toHaveLength(2);
});

test('failed sends of an ended instance are not reported to the next one', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  await b.host.stop();
  a.ask(b, 'x', 'control', 1);
  a.host.restart();
  a.ask(b, 'x', 'control', 2);
  await a.failed(2);
  expect(a.events.filter((event) => event.type === 'unreachable')).toHaveLength(1);
});

test('a node that starts late gets a repeated hello and the held packets', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const bind = { ip: '127.0.0.1', port: Number(b.address.split(':')[1]) };
  await b.host.stop();
  for (const text of ['1', '2', '3'])
    a.send(b.address, ANYONE, { type: 'ask', way: 'packet', text });
  await echoHost({ bind });
  await a.received('3');
  expect(a.host.counters.packetsOut.hello).toBe(2);
  expect(a.host.counters.heldDropped).toBe(0);
});

test('a protocol that calls its own host stops the node', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  b.host.protocol.onHandler = () => b.host.call(() => undefined);
  a.ask(b, 'x');
  expect(await b.waitFor((event) => event.type === 'failed')).toMatchObject({
    error: { name: 'InvariantError' },
  });
});

test('timers of an ended instance do not run in the next one', async () => {
  const a = await echoHost();
  a.host.call((_protocol, env) => env.after(5, 1));
  a.host.restart();
  a.host.call((_protocol, env) => env.after(10, 2));
  const woken = await a.waitFor((event) => event.type === 'woken');
  expect(woken).toMatchObject({ timer: 2 });
});

test('timers run in the order of their times, then of their creation', async () => {
  const a = await echoHost();
  a.host.call((_protocol, env) => {
    // Far apart, because a busy machine can delay each call by some milliseconds.
    for (const [arg, delayMs] of [90, 30, 60, 30, 0, -5].entries()) env.after(delayMs, 7, arg);
    env.after(120, 8);
  });
  await a.waitFor((event): event is never => event.type === 'woken' && event.timer === 8);
  const order = a.events.map((event) => (event.type === 'woken' ? event.arg : undefined));
  expect(order.slice(0, 6)).toEqual([4, 5, 1, 3, 2, 0]);
});

test('a listener may call its host, and events keep their order', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const order: string[] = [];
  a.host.on((event) => {
    if (event.type !== 'received') return;
    order.push(event.message.text);
    if (event.message.text !== 'one') return;
    b.host.call((_protocol, env) => env.after(0, 1));
    a.host.call((_protocol, env) => {
      env.emit({ ...event, message: { ...event.message, text: 'nested' } });
    });
    order.push('called');
  });
  a.ask(b, 'one');
  await a.received('nested');
  await b.waitFor((event) => event.type === 'woken');
  expect(order).toEqual(['one', 'called', 'nested']);
});

test('a removed listener gets no events', async () => {
  const a = await echoHost();
  const heard: unknown[] = [];
  const leave = a.host.on((event) => heard.push(event));
  leave();
  a.host.call((_protocol, env) => env.after(0, 1));
  await a.waitFor((event) => event.type === 'woken');
  expect(heard).toEqual([]);
});

test('an error in a handler stops the node with an event', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const error = new Error('planted');
  b.host.protocol.onHandler = () => {
    throw error;
  };
  a.ask(b, 'x');
  expect(await b.waitFor((event) => event.type === 'failed')).toEqual({ type: 'failed', error });
  expect(() => b.host.call(() => 1)).toThrow(UsageError);
  await b.host.stop();
  a.ask(b, 'y', 'control', 9);
  expect((await a.failed(9)).why).toBe('refused');
});

test('an error in a command reaches the caller, and the node continues', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const command = (): never => {
    throw new RangeError('planted');
  };
  expect(() => a.host.call(command)).toThrow(RangeError);
  a.ask(b, 'alive');
  await a.received('alive');
});

test('a protocol that stops the node sends its last messages first', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  b.host.protocol.onHandler = (env) => env.stop('planted');
  a.ask(b, 'last');
  await a.received('last');
  expect(await b.waitFor((event) => event.type === 'stopped')).toEqual({
    type: 'stopped',
    reason: 'planted',
  });
});

test('stop sends all stream data and frees the port', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const text = 'z'.repeat(60_000);
  a.send(b.address, b.host.nodeId, { type: 'push', way: 'bulk', text: 'warm' });
  await b.received('warm', 'push');
  for (let i = 0; i < 4; i++) {
    a.send(b.address, b.host.nodeId, { type: 'push', way: 'bulk', text: `${i}${text}` });
  }
  const port = Number(a.address.split(':')[1]);
  await a.host.stop();
  await b.received(`3${text}`, 'push');
  const successor = await echoHost({ bind: { ip: '127.0.0.1', port } });
  expect(successor.address).toBe(a.address);
});

test('records are saved before messages are sent', async () => {
  const log: [number, boolean][] = [];
  const b = await echoHost();
  let sent = -1;
  const a = await echoHost({
    log: (record, durable) => {
      log.push([(record as Uint8Array).length, durable]);
      sent = a.host.counters.packetsOut.message;
    },
  });
  a.host.call((protocol, env) => {
    protocol.send(env, a.host.book.peer(b.address, b.host.nodeId), {
      type: 'push',
      way: 'packet',
      text: 'x',
    });
    env.save(new Uint8Array(3));
    env.save(new Uint8Array(5), true);
  });
  expect(log).toEqual([
    [3, false],
    [5, true],
  ]);
  expect([sent, a.host.counters.packetsOut.message]).toEqual([0, 1]);
});

test('a message that is too large stops the node', async () => {
  for (const [way, bytes] of [
    ['packet', 1361],
    ['bulk', 65_537],
  ] as const) {
    const a = await echoHost();
    a.send(a.address, a.host.nodeId, { type: 'push', way, text: 'x'.repeat(bytes) });
    const failed = await a.waitFor((event) => event.type === 'failed');
    expect(failed).toMatchObject({ error: { code: 'MESSAGE_TOO_LARGE' } });
  }
});

test('a message to several members is encoded once', async () => {
  let encoded = 0;
  const codec: Codec<EchoMessage> = {
    ...echoCodec,
    encode: (...inputs) => {
      encoded++;
      echoCodec.encode(...inputs);
    },
  };
  const book = new RouteBook();
  const [a, b, c] = [
    await echoHost({ shared: { book, shared: book, codec } }),
    await echoHost(),
    await echoHost(),
  ];
  a.host.call((_protocol, env) => {
    const message = { type: 'push', way: 'packet', text: 'all' } as const;
    for (const to of [b, c]) env.send(a.host.book.peer(to.address, to.host.nodeId), message);
  });
  await Promise.all([b.received('all', 'push'), c.received('all', 'push')]);
  expect(encoded).toBe(1);
});

test('the routes of an instance are released when it ends', async () => {
  const [a, b] = [await echoHost(), await echoHost()];
  const peer = a.send(b.address, b.host.nodeId, { type: 'ask', way: 'control', text: 'x' });
  await a.received('x');
  expect(a.host.book.keepCount(peer)).toBeGreaterThan(0);
  await Promise.all([a.host.stop(), b.host.stop()]);
  const other = await echoHost();
  other.host.call(() => undefined); // Routes lapse after a handler.
  expect(a.host.book.has(peer)).toBe(false);
});

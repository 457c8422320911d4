import { Server, type Namespace, type Socket } from 'socket.io';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { withCode } from '../../../test/support/with-code.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { SILENT } from '../../core/logger.ts';
import { encodeBinaryJson, toBinaryJson } from './binary-json.ts';
import { MessageChunks } from './chunks.ts';
import { createAdapter, type SocketAdapterOptions } from './index.ts';

const KEY = 'hearsay/socket.io/default';

// Stops the checks of the links.
beforeEach(
  () =>
    void vi.useFakeTimers({
      toFake: ['setTimeout', 'setInterval', 'clearTimeout', 'clearInterval'],
    }),
);
afterEach(() => void vi.useRealTimers());

function serve(cluster: Cluster, options?: SocketAdapterOptions) {
  return new Server({ adapter: createAdapter(cluster, options) }).sockets;
}

function chunksOf(value: object) {
  return new MessageChunks().split(encodeBinaryJson(toBinaryJson(value)));
}

/** Adds a socket without a connection. Returns it, and the first argument of each event for it. */
function addSocket(namespace: Namespace, id: string, onEvent = (_: unknown): unknown => undefined) {
  const received: unknown[] = [];
  const writeToEngine = ([text]: string[]) => {
    const [, value] = JSON.parse(text!.slice(text!.indexOf('[')));
    onEvent(value);
    received.push(value);
  };
  const socket = {
    client: { writeToEngine },
    acks: new Map(),
    rooms: [],
    join: (rooms: string[]) => namespace.adapter.addAll(id, new Set(rooms)),
    leave: (room: string) => namespace.adapter.del(id, room),
    disconnect: () => namespace.adapter.delAll(id),
  };
  namespace.sockets.set(id, socket as unknown as Socket);
  void socket.join([id]);
  return { ...socket, received };
}

async function twoServers() {
  const { world, nodes, settle } = await worldCluster(['a', 'b', 'plain']);
  const errors: string[] = [];
  const a = serve(nodes.a, { onError: ({ code }) => errors.push(code) });
  const b = serve(nodes.b, { onError: ({ code }) => errors.push(`b: ${code}`) });
  /** Returns how many servers `a` and `b` count a minute after the action. */
  const countsAfter = async (action = (): unknown => undefined) => {
    await Promise.all([world.run(60_000), action()]);
    return [await a.adapter.serverCount(), await b.adapter.serverCount()];
  };
  expect(await countsAfter()).toEqual([2, 2]);
  return { world, nodes, settle, a, b, errors, countsAfter };
}

test('closes a server that fails or leaves, and counts it again when it returns', async () => {
  const { world, nodes, b, errors, countsAfter } = await twoServers();
  expect(await countsAfter(() => world.partition([['b']]))).toEqual([1, 1]);
  expect(await countsAfter(() => world.heal())).toEqual([2, 2]);
  expect(await countsAfter(() => nodes.b.leave())).toEqual([1, 1]);
  expect(await countsAfter(() => nodes.b.join())).toEqual([2, 2]);
  expect(await countsAfter(() => b.adapter.close())).toEqual([1, 1]);
  expect(errors).toEqual([]);
});

test('closes a server that restarts without socket.io', async () => {
  const { world, countsAfter } = await twoServers();
  expect((await countsAfter(() => world.restart('b')))[0]).toBe(1);
});

test('closes a live server that it cannot reach, until it answers a check', async () => {
  const { world, a, b, errors, countsAfter } = await twoServers();
  world.apply({ type: 'pair-cut', pairs: [['a', 'b']] });
  // The third member still passes probes on, but cannot be a relay.
  world.apply({ type: 'tcp-port', node: 'plain', is: 'drops' });
  // Only a check shows the loss, so broadcasts must not delay it.
  const emitForFiveSeconds = () => {
    for (let second = 0; second < 5; second++) {
      a.emit('news');
      b.emit('news');
      a.timeout(60_000).emit('news', () => {});
      vi.advanceTimersByTime(1000);
    }
  };
  expect(await countsAfter(emitForFiveSeconds)).toEqual([1, 1]);
  expect(errors.toSorted()).toEqual(['SEND_TIMEOUT', 'b: SEND_TIMEOUT']);
  world.heal();
  expect(await countsAfter(() => vi.advanceTimersByTime(5000))).toEqual([2, 2]);
});

test('sends nothing to a member without an adapter of this name', async () => {
  const { nodes, a, countsAfter } = await twoServers();
  const received = vi.fn<() => void>();
  // Like the late message of a closed adapter.
  await countsAfter(() => nodes.plain.send('a', KEY));
  await countsAfter(() => a.emit('news'));
  nodes.plain.receive(KEY, received);
  serve(nodes.plain, { name: 'other' });
  expect(await countsAfter(() => a.emit('news'))).toEqual([2, 2]);
  expect(received).not.toHaveBeenCalled();
});

test('does not wait for a server without the namespace', async () => {
  const { a, countsAfter } = await twoServers();
  const { adapter } = a.server.of('/only-a');
  await countsAfter();
  expect(await adapter.serverCount()).toBe(1);
  expect(await countsAfter(() => adapter.close())).toEqual([2, 2]);
});

test('reports an unusable value, and a listener that throws on another server', async () => {
  const { a, b, errors, countsAfter } = await twoServers();
  b.on('parse', (text) => JSON.parse(text));
  await countsAfter(() => [a.serverSideEmit('parse', 1n), a.serverSideEmit('parse', '{')]);
  expect(errors).toEqual(['VALUE_UNUSABLE', 'HANDLER_FAILED']);
});

test('reports a value that another server would get as an empty object', async () => {
  const { a, b, errors, countsAfter } = await twoServers();
  const received: unknown[] = [];
  b.on('note', (value) => received.push(value));
  const values = [{ ids: new Set([1]) }, { hash: Buffer.of(1) }];
  await countsAfter(() => values.map((value) => a.serverSideEmit('note', value)));
  expect([errors, received]).toEqual([['VALUE_UNUSABLE'], [values[1]]]);
});

test('ignores garbage, and counts a member once whatever its uid is', async () => {
  const { nodes, settle, countsAfter } = await twoServers();
  const chunks = [null, {}, { opts: 1, requestId: 'r' }].flatMap((data) =>
    [...Array(13).keys(), 'take-session', 'session', 'hand-over'].flatMap((type) =>
      chunksOf({ nsp: '/', uid: `${type}`, type, data }),
    ),
  );
  let last = 0;
  const numbered = (fields: object) => ({ seq: ['id', ++last, last - 1], ...fields });
  const batches = ['', '{}\n{}', '[[], [1, 2], null, 1]\n\n{\nnull\n[]\n"\\u00009"'].flatMap(
    (text) => chunksOf(numbered({ batch: new TextEncoder().encode(text) })),
  );
  const numbers = [null, [], ['id', 'x'], ['id', {}, 9]].flatMap((value) =>
    ['seq', 'check'].flatMap((field) => chunksOf({ [field]: value })),
  );
  const payloads = [null, 'text', new Uint8Array(3), new Uint8Array(20), ...chunks];
  payloads.push(...chunksOf({ check: ['id', 0] }), ...batches, ...numbers);
  const results = await settle(...payloads.map((payload) => nodes.b.send('a', KEY, payload)));
  expect(results.filter((result) => typeof result !== 'number')).toEqual([]);
  expect(results.at(-1)).toBe(3);
  expect(await countsAfter()).toEqual([2, 2]);
});

test('sends the first broadcast at once, the others together, and all without a call', async () => {
  const { nodes, a, b, countsAfter } = await twoServers();
  const { received } = addSocket(b, 'ada');
  const [send, notify] = [vi.spyOn(nodes.a, 'send'), vi.spyOn(nodes.a, 'notify')];
  const numbers = [...Array(100).keys()];
  await countsAfter(() => {
    for (const number of numbers) a.to('ada').emit('news', number);
    expect(notify).toHaveBeenCalledTimes(1);
  });
  expect(received).toEqual(numbers);
  expect([send.mock.calls.length, notify.mock.calls.length]).toEqual([0, 2]);
});

test('keeps the order of batches, commands, requests, and large or binary values', async () => {
  const { a, b, errors, countsAfter } = await twoServers();
  const { received } = addSocket(b, 'ada');
  b.on('note', (value) => received.push(value));
  const [text, large] = ['\0é\n'.repeat(1000), 'x'.repeat(1_500_000)];
  const values = [1, 2, large, ...Array<string>(20).fill(text)];
  await countsAfter(() => {
    a.to('room').emit('news', 'first');
    a.to('room').emit('news', 'before the join');
    a.in('ada').socketsJoin('room');
    for (const value of values) a.to('room').emit('news', value);
    a.serverSideEmit('note', 3);
    a.emit('news', 4);
    a.emit('news', 5, Buffer.of(1));
    a.to(['empty', 'room']).emit('news', 6);
    a.timeout(1000).emit('news', 7, () => {});
    a.emit('news', 8);
    a.disconnectSockets();
    a.emit('news', 'after the end');
  });
  expect(received).toEqual([...values, 3, 4, 5, 6, 7, 8]);
  expect(errors).toEqual([]);
});

test('answers a batched broadcast with acknowledgements to an empty room', async () => {
  const { a, countsAfter } = await twoServers();
  const done = vi.fn<(error: unknown, replies: unknown[]) => void>();
  await countsAfter(() => [a.emit('first'), a.timeout(1000).to('empty').emit('news', done)]);
  expect(done.mock.calls).toEqual([[null, []]]);
});

test.for(['close', 'leave'])('a %s sends the broadcasts that wait', async (end) => {
  const { nodes, a, b, errors, countsAfter } = await twoServers();
  const { received } = addSocket(b, 'ada');
  await countsAfter(() => {
    for (const number of [1, 2, 3]) a.emit('news', number);
    return end === 'close' ? a.adapter.close() : nodes.a.leave();
  });
  expect([received, errors]).toEqual([[1, 2, 3], []]);
});

test('tells both servers of the broadcasts that a full queue drops', async () => {
  const { a, b, errors, countsAfter } = await twoServers();
  const { received } = addSocket(b, 'ada');
  const bytes = Buffer.alloc(990_000);
  await countsAfter(() => Array.from({ length: 69 }, (_, i) => a.emit('news', i, bytes)));
  await countsAfter(() => vi.advanceTimersByTime(1000));
  expect(received).toEqual([...Array(69).keys()].toSpliced(33, 3));
  expect(errors).toEqual(['QUEUE_FULL', 'QUEUE_FULL', 'QUEUE_FULL', 'b: MESSAGES_MISSED']);
});

test('without onError, warnings count the dropped broadcasts', async () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  const { world, nodes } = await worldCluster(['a', 'b']);
  const [a, b] = [serve(nodes.a), serve(nodes.b, { onError: () => {} })];
  const { received } = addSocket(b, 'ada');
  await world.run(5000);
  const text = 'x'.repeat(7000);
  const missed: number[] = [];
  for (let burst = 0; burst < 2; burst++) {
    for (let i = 0; i < 10_000; i++) a.emit('news', i, text);
    await world.run(2000);
    vi.advanceTimersByTime(1000);
    await world.run(2000);
    await new Promise((resolve) => process.nextTick(resolve));
    missed.push(10_000 - received.splice(0).length);
  }
  expect(emitWarning).toHaveBeenCalledOnce();
  await Promise.all([world.run(1000), a.adapter.close(), b.adapter.close()]);
  vi.advanceTimersByTime(60_000);
  expect(emitWarning.mock.calls).toEqual(
    missed.map((count) => [expect.stringContaining(` ${count} `), { code: 'QUEUE_FULL' }]),
  );
});

test('a member warns of no broadcast for a namespace or an adapter that it lacks', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { world, nodes } = await worldCluster(['a', 'b'], { logger: { ...SILENT, warn } });
  const [a, b] = [serve(nodes.a), serve(nodes.b)];
  await world.run(5000);
  warn.mockClear();
  a.server.of('/other').emit('news', 1);
  await world.run(1000);
  a.emit('news', 2);
  await Promise.all([b.adapter.close(), world.run(1000)]);
  expect(warn.mock.calls).toEqual([]);
});

test('reports a broadcast that throws at its receiver, and delivers the rest', async () => {
  const { a, b, errors, countsAfter } = await twoServers();
  const { received } = addSocket(b, 'ada', (text) => JSON.parse(String(text)));
  await countsAfter(() => ['1', '2', '{', '3'].map((text) => a.emit('news', text)));
  expect([received, errors]).toEqual([['1', '2', '3'], ['b: HANDLER_FAILED']]);
});

test('closes a leaving server without an error, and still sends it broadcasts', async () => {
  const { world, nodes, a, b, errors } = await twoServers();
  const { received } = addSocket(b, 'ada');
  // The hand-over waits for a running handler of an adapter.
  nodes.b.receive('hearsay/hang', () => new Promise(() => {}));
  nodes.plain.send('b', 'hearsay/hang', 0, { timeoutMs: 60_000 }).catch(() => {});
  await world.run(1000);
  void nodes.b.leave();
  const sockets = a.fetchSockets();
  expect(await world.until(sockets)).toEqual([]);
  a.emit('news', 1);
  await world.run(1000);
  expect([nodes.b.phase, received, errors]).toEqual(['leaving', [1], []]);
});

test('a draining server still answers and gets broadcasts, also from a new server', async () => {
  const { world, nodes, a, b, errors } = await twoServers();
  const { received } = addSocket(b, 'ada');
  Object.assign(b.sockets.get('ada')!, { id: 'ada', handshake: {} });
  nodes.b.receive('hang', () => new Promise(() => {}));
  nodes.plain.send('b', 'hang', 0, { timeoutMs: 60_000 }).catch(() => {});
  await world.run(1000);
  void nodes.b.leave();
  const late = serve(nodes.plain);
  await world.run(1000);
  for (const server of [a, late, b]) {
    expect(await world.until(server.fetchSockets())).toMatchObject([{ id: 'ada' }]);
    server.emit('news', 1);
  }
  await world.run(1000);
  expect(await b.adapter.serverCount()).toBe(3);
  expect([nodes.b.phase, received, errors]).toEqual(['leaving', [1, 1, 1], []]);
});

test('local sockets get a broadcast by their rooms and its value at the call', async () => {
  const { a, errors } = await twoServers();
  const { received, join, leave } = addSocket(a, 'ada');
  a.to('room').emit('news', 'before the join');
  void join(['room']);
  const reused = [1];
  a.to('room').emit('news', reused);
  reused.pop();
  void leave('room');
  a.socketsJoin('other');
  a.to('other').emit('news', 2);
  a.socketsLeave('other');
  a.to('other').emit('news', 'after the leave');
  a.emit('news', 3);
  a.disconnectSockets();
  a.emit('news', 'after the end');
  expect(received).toEqual([[1], 2, 3]);
  expect(() => a.to('nobody').emit('news', 1n)).toThrow(TypeError);
  expect(errors).toEqual(['VALUE_UNUSABLE']);
});

test('explains misuse', async () => {
  const { nodes } = await twoServers();
  expect(() => createAdapter(Promise.resolve() as never)).toThrow(
    withCode('BAD_OPTION', 'cluster: '),
  );
  expect(() => createAdapter(nodes.a, { key: 'x' } as never)).toThrow(
    withCode('BAD_OPTION', 'key'),
  );
  expect(() => serve(nodes.a)).toThrow(withCode('HANDLER_TAKEN', '"name"'));
});

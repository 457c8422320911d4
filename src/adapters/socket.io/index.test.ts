import { Server } from 'socket.io';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { withCode } from '../../../test/support/with-code.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { encodeBinaryJson } from './binary-json.ts';
import { MessageChunks } from './chunks.ts';
import { createAdapter, type SocketAdapterOptions } from './index.ts';

const KEY = 'hearsay/socket.io/default';

// Stops the heartbeats.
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

async function twoServers() {
  const { world, nodes, settle } = await worldCluster(['a', 'b', 'plain']);
  const errors: string[] = [];
  const a = serve(nodes.a, { onError: ({ code }) => errors.push(code) });
  const b = serve(nodes.b);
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

test('closes a live server that it cannot reach, until its next heartbeat', async () => {
  const { world, a, errors, countsAfter } = await twoServers();
  world.apply({ type: 'pair-cut', pairs: [['a', 'b']] });
  expect(await countsAfter(() => a.emit('news'))).toEqual([1, 2]);
  expect(errors).toEqual(['SEND_TIMEOUT']);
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

test('ignores garbage, and counts a member once whatever its uid is', async () => {
  const { nodes, settle, countsAfter } = await twoServers();
  const chunks = [null, {}, { opts: 1, requestId: 'r' }].flatMap((data) =>
    [...Array(13).keys()].flatMap((type) =>
      new MessageChunks().split(encodeBinaryJson({ nsp: '/', uid: `${type}`, type, data })),
    ),
  );
  const payloads = [null, 'text', new Uint8Array(3), new Uint8Array(20), ...chunks];
  const results = await settle(...payloads.map((payload) => nodes.b.send('a', KEY, payload)));
  expect(results.filter(Boolean)).toEqual([]);
  expect(await countsAfter()).toEqual([2, 2]);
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
  const options = { adapter: createAdapter(nodes.plain), connectionStateRecovery: {} };
  expect(() => new Server(options)).toThrow(withCode('BAD_OPTION', 'connectionStateRecovery'));
});

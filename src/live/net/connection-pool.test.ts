/** The stream transport at the limits of its pool, with a clock that the tests advance. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { instanceContext } from '../../../test/live/net/instance-context.ts';
import { answerOpen, dial, RAW_NODE_ID, RawServer } from '../../../test/live/net/raw-peer.ts';
import type { Peer, StreamLane } from '../../core/index.ts';
import { IDLE_MS, SILENCE_MS } from '../../core/transport/connection-rules.ts';
import { Keyring } from '../../core/transport/keyring.ts';
import { ConnectionPool } from './connection-pool.ts';
import { drawSecret, keyringOf, parseSecret } from './secret.ts';
import { StreamTransport } from './stream-transport.ts';

const LIMIT = 4;
const HEDGE_MS = 200;
const LIMITS = { all: LIMIT, unidentified: 3, unidentifiedPerIp: 2 };

const until = (holds: () => boolean) => vi.waitUntil(holds, { interval: 2, timeout: 10_000 });

async function listen(...args: Parameters<typeof RawServer.listen>): Promise<RawServer> {
  const server = await RawServer.listen(...args);
  onTestFinished(() => server.destroy());
  return server;
}

function createTransport(limits = LIMITS, keyring = keyringOf('none')) {
  let now = 0;
  const checks: (() => void)[] = [];
  const hedges: (() => void)[] = [];
  const after = (ms: number, run: () => void) => void (ms <= HEDGE_MS && hedges.push(run));
  const timers = {
    after,
    within: (_ms: number, run: () => void) => checks.push(run),
    skip: () => {},
  };
  const context = { ...instanceContext(() => now), keyring, timers };
  const pool = new ConnectionPool(limits);
  const makeRoom = pool.makeRoom.bind(pool);
  let calls = 0;
  // A test timeout can't interrupt a synchronous loop.
  pool.makeRoom = () => (++calls < 1000 ? makeRoom() : expect.unreachable('endless loop'));
  const failures: string[] = [];
  const note = (_: unknown, why: string) => void failures.push(why);
  const transport = new StreamTransport(
    context,
    {
      hedgeAfterMs: HEDGE_MS,
      onOpened() {},
      onMessage() {},
      onTrouble() {},
      onFailed: note,
      onDisconnected: note,
    },
    pool,
  );
  onTestFinished(() => transport.close());
  return {
    transport,
    pool,
    failures,
    counters: context.counters,
    advance: (ms: number) => {
      now += ms;
      for (const check of checks.splice(0)) check();
    },
    hedge: () => {
      while (hedges.length > 0) hedges.shift()!();
    },
    send: (peer: Peer, lane: StreamLane = 'control') =>
      transport.send({ peer, token: 1, lane, body: Uint8Array.of(1), isRetry: false }),
    newPeer: async (answers = true) => {
      const { address }: RawServer = await listen((socket) =>
        answers ? answerOpen(socket, address) : socket.resume(),
      );
      const peer = context.book.peer(address, RAW_NODE_ID);
      context.book.pin(peer);
      return peer;
    },
    accept: async () => {
      const { accepts } = context.counters;
      await dial((await listen((socket) => transport.accept(socket))).address);
      await until(() => context.counters.accepts > accepts);
    },
  };
}

async function fullOf(kind: 'unanswered' | 'idle' | 'watch', node = createTransport()) {
  for (let i = 0; i < LIMIT; i++) {
    const peer = await node.newPeer(kind !== 'unanswered');
    if (kind === 'watch') node.transport.watch(peer);
    else node.send(peer);
    const connection = node.pool.snapshot().at(-1)!;
    await until(() => (kind === 'unanswered' ? !connection.isDialling : connection.isOpen));
    node.advance(1);
  }
  return node;
}

test('a full pool tries one standby per silent connection and check, and recovers', async () => {
  const { advance, counters, failures, newPeer, send, transport } = await fullOf('unanswered');
  for (const checks of [1, 2]) {
    advance(SILENCE_MS);
    expect(counters.streamTroubles.limit).toBe(checks * LIMIT);
  }
  advance(IDLE_MS);
  await until(() => transport.count === 0);
  expect(failures).toEqual(Array(LIMIT).fill('lost'));
  send(await newPeer());
  await until(() => counters.dialsOpened === 1);
});

test('only a dial that is still connecting is hedged, and the loser is closed', async () => {
  const node = createTransport({ ...LIMITS, all: 100 });
  const [fast, slow] = [await node.newPeer(), await node.newPeer()];
  node.send(fast);
  await until(() => node.counters.dialsOpened === 1);
  node.send(slow);
  node.hedge();
  expect(node.counters.dials).toBe(3);
  await until(() => node.counters.dialsOpened === 3 && node.transport.count === 2);
  expect([node.counters.framesOut, node.failures]).toEqual([2, []]);
});

test('hedges stop when the pool is half full', async () => {
  const node = createTransport({ ...LIMITS, all: 8 });
  for (const peer of await Promise.all([1, 2, 3].map(async () => node.newPeer()))) node.send(peer);
  node.hedge();
  expect([node.transport.count, node.counters.streamTroubles.limit]).toEqual([4, 0]);
});

test('standbys take only the room that is left', async () => {
  const node = await fullOf('unanswered', createTransport({ ...LIMITS, all: LIMIT + 1 }));
  node.advance(SILENCE_MS);
  expect(node.transport.count).toBe(LIMIT + 1);
  expect(node.counters.streamTroubles.limit).toBe(LIMIT - 1);
});

test.for(['unanswered', 'watch'] as const)(
  'a pool full of %s connections refuses sends, watches and incoming connections',
  async (kind) => {
    const { accept, counters, failures, newPeer, send, transport } = await fullOf(kind);
    send(await newPeer());
    transport.watch(await newPeer());
    await accept();
    await until(() => failures.length === 2);
    expect(failures).toEqual(['local', 'failed']);
    expect([counters.rejected, transport.count]).toEqual([{ connections: 1 }, LIMIT]);
  },
);

test('a full pool evicts its least recently used connections', async () => {
  const { accept, failures, newPeer, pool, send } = await fullOf('idle');
  const before = pool.snapshot();
  send(await newPeer());
  await accept();
  expect(before.map(({ isOpen }) => isOpen)).toEqual([false, false, true, true]);
  await until(() => pool.size === LIMIT);
  expect(failures).toEqual([]);
});

test.for(['unanswered', 'idle'] as const)('a full pool renews its %s connections', async (kind) => {
  const { pool, transport } = await fullOf(kind);
  const before = pool.snapshot();
  transport.renew();
  expect(before.filter(({ isUsable }) => isUsable)).toEqual([]);
  await until(() => before.every((old) => !pool.snapshot().includes(old)));
  expect(pool.snapshot().map(({ isUsable }) => isUsable)).not.toContain(false);
});

test('removing the key of a full pool reports each pending send once', async () => {
  const key = parseSecret(drawSecret());
  const node = await fullOf('unanswered', createTransport(LIMITS, new Keyring([key])));
  node.transport.forgetKey(key.fingerprint);
  await until(() => node.transport.count === 0 && node.failures.length >= LIMIT);
  expect(node.failures).toEqual(Array(LIMIT).fill('local'));
});

test.for([
  { unidentified: 2, unidentifiedPerIp: 3 },
  { unidentified: 3, unidentifiedPerIp: 2 },
])('the oldest unidentified connection makes room for a new one: %o', async (limits) => {
  const { accept, counters, pool } = createTransport({ ...LIMITS, ...limits });
  await accept();
  await accept();
  const before = pool.snapshot();
  await accept();
  expect(before.map(({ isUsable }) => isUsable)).toEqual([false, true]);
  expect(counters.rejected).toEqual({ unknown: 1 });
});

test('standbys for silent packet streams stay within the limit of 64', async () => {
  const { advance, counters, newPeer, pool, send } = createTransport({ ...LIMITS, all: 512 });
  for (let i = 0; i < 64; i++) send(await newPeer(false), 'packets');
  await until(() => pool.snapshot().every(({ isDialling }) => !isDialling));
  advance(SILENCE_MS + 1);
  expect(counters.dials).toBeGreaterThan(64);
  expect(pool.snapshot().filter(({ isUsable }) => isUsable)).toHaveLength(64);
});

test('removing a key during handshakes retries their sends if the pool has room', async () => {
  const key = parseSecret(drawSecret());
  const limits = { ...LIMITS, all: 2 * LIMIT };
  const node = await fullOf('unanswered', createTransport(limits, new Keyring([key])));
  node.transport.forgetKey(key.fingerprint);
  expect(node.counters.dials).toBe(2 * LIMIT);
});

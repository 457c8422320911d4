/** socket.io servers with the adapters of this build and of the last release. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Server } from 'socket.io';
import { io as connect } from 'socket.io-client';
import { expect, onTestFinished, test } from 'vitest';
import * as adapter from '../../src/entries/socket.io.ts';
import { eventually, Nodes } from '../live/security/nodes.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const nodes = new Nodes();

requireRelease();

/** Starts a server with one client. */
async function start(name: string) {
  const isOld = name === 'old';
  const cluster = await nodes.join(
    name,
    {},
    isOld ? LAST_RELEASE.library().joinCluster : undefined,
  );
  const { createAdapter } = isOld
    ? (LAST_RELEASE.load('hearsay/socket.io') as typeof adapter)
    : adapter;
  const errors: string[] = [];
  const http = createServer();
  const io = new Server(http, {
    adapter: createAdapter(cluster, { onError: ({ code }) => errors.push(code) }),
  });
  io.on('name', (reply) => reply(name));
  await once(http.listen(0, '127.0.0.1'), 'listening');
  const { port } = http.address() as AddressInfo;
  const client = connect(`http://127.0.0.1:${port}`, { transports: ['websocket'] });
  onTestFinished(async () => {
    client.close();
    await io.close();
  });
  const news: unknown[] = [];
  client.on('news', (value) => news.push(value)).on('name', (reply) => reply(name));
  await new Promise<void>((resolve) => client.once('connect', resolve));
  return { name, cluster, io, news, errors };
}

test.for(['old', 'new-1'])('both versions get the messages of %s in order', async (name) => {
  const servers = [await start('new-1'), await start('new-2'), await start('old')];
  for (const { io } of servers) {
    await eventually(async () => expect(await io.sockets.adapter.serverCount()).toBe(3));
  }
  const { io } = servers.find((server) => server.name === name)!;
  const others = servers.filter((server) => server.name !== name);
  const unusual = [{ file: Buffer.from('x') }, '\u00001', 'é'.repeat(700_000)];
  const values = [...Array(1000).keys(), ...unusual, 'last'];
  io.to('room').emit('news', 'before the join');
  io.socketsJoin('room');
  for (const value of values) io.to('room').emit('news', value);
  const clients = await io.timeout(60_000).emitWithAck('name');
  expect(new Set(clients)).toEqual(new Set(['new-1', 'new-2', 'old']));
  for (const { news } of others) expect(news).toEqual(values);
  expect(await io.in('room').timeout(60_000).fetchSockets()).toHaveLength(3);
  const names = await io.serverSideEmitWithAck('name');
  expect(new Set(names)).toEqual(new Set(others.map((server) => server.name)));
  for (const { cluster, errors } of servers) {
    expect([errors, cluster.counters().host!.rejected]).toEqual([[], {}]);
  }
});

test.for(['old', 'new-1'])('requests of %s follow namespaces of both versions', async (name) => {
  const servers = [await start('new-1'), await start('old')];
  for (const { io } of servers) {
    await eventually(async () => expect(await io.sockets.adapter.serverCount()).toBe(2));
  }
  const [asking, other] = name === 'old' ? servers.toReversed() : servers;
  const namesIn = (nsp: string) => asking!.io.of(nsp).serverSideEmitWithAck('name');
  expect(await namesIn('/alone')).toEqual([]);
  expect(await asking!.io.of('/empty').timeout(60_000).emitWithAck('name')).toEqual([]);
  const shared = other!.io.of('/shared').on('name', (reply) => reply(other!.name));
  expect(await namesIn('/shared')).toEqual([other!.name]);
  await shared.adapter.close();
  expect(await namesIn('/shared')).toEqual([]);
  for (const { cluster, errors } of servers) {
    expect([errors, cluster.counters().host!.rejected]).toEqual([[], {}]);
  }
});

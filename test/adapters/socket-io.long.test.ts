import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { io, type Socket } from 'socket.io-client';
import { afterEach, expect, test } from 'vitest';
import { expectSoon, webServers } from './web-servers.ts';

const startServer = webServers('socket-io-app.mjs');
const require = createRequire(import.meta.url);
const parser: unknown = require('socket.io-msgpack-parser');
const sockets: Socket[] = [];
afterEach(() => sockets.splice(0).forEach((socket) => socket.close()));

function connect(url: string, name: string) {
  const socket = io(url, {
    transports: ['websocket'],
    forceNew: true,
    reconnection: false,
    ...(name.includes('msgpack') && { parser }),
  });
  sockets.push(socket);
  const news: unknown[] = [];
  socket.on('news', (value) => news.push(value));
  socket.on('name', (reply) => reply(Buffer.from(name)));
  socket.on('echo', (value, reply) => reply(value));
  const names = async (command: string) =>
    (await socket.emitWithAck(command)).map(String).sort().join('');
  const emit = (value: unknown, rooms: string[] = []) => socket.emitWithAck('emit', rooms, value);
  return { socket, news, names, emit };
}

async function start(name: string, ...seeds: string[]) {
  const server = await startServer(name, ...seeds);
  return { ...server, ...connect(server.url, name) };
}

async function startThree() {
  const a = await start('a');
  const [b, c] = await Promise.all([start('b', a.address), start('c', a.address)]);
  for (const server of [a, b, c]) await expectSoon(() => server.names('sockets')).toBe('abc');
  return { a, b, c };
}

test('rooms and namespaces select clients on other servers', async () => {
  const { a, b, c } = await startThree();
  const [adminA, adminC] = [connect(`${a.url}/admin`, 'a'), connect(`${c.url}/admin`, 'c')];
  await expectSoon(() => adminA.names('sockets')).toBe('ac');
  await a.socket.emitWithAck('join', b.socket.id, 'room');
  await a.emit('room', ['room']);
  await adminA.emit('admin');
  await a.emit('all');
  await expectSoon(() => [b.news, c.news, adminC.news]).toEqual([
    ['room', 'all'],
    ['all'],
    ['admin'],
  ]);
});

test('large broadcasts keep their order; one above the limit stays local and warns', async () => {
  const { a, b } = await startThree();
  const large = randomBytes(15_000_000);
  const rest = [1, 'é'.repeat(100_000), { file: Buffer.from('x') }, 2];
  await Promise.all([large, Buffer.alloc(16_000_000), ...rest].map((value) => a.emit(value)));
  await expectSoon(() => [a.news.length, b.news.length]).toEqual([6, 5]);
  expect(large.equals(b.news[0] as Buffer)).toBe(true);
  expect(b.news.slice(1)).toEqual(rest);
  await a.app.line(/MESSAGE_TOO_LARGE.*exceeds 16 MB/);
});

test('with msgpack, broadcasts, replies and recovery keep dates and all numbers', async () => {
  const a = await start('recovering-msgpack-a');
  const b = await start('recovering-msgpack-b', a.address);
  await expectSoon(() => b.names('servers')).toBe('recovering-msgpack-a');
  const offer = { until: new Date(5), stock: [Infinity, -Infinity, NaN, null] };
  const values = [offer, offer, new Date(7), new Date(7).toJSON()];
  await b.socket.emitWithAck('burst', values);
  await expectSoon(() => [a.news, b.news]).toEqual([values, values]);
  expect(await b.socket.emitWithAck('echoes', offer)).toEqual([offer, offer]);
  await a.app.kill('SIGTERM');
  await b.emit(offer);
  Object.assign(a.socket.io, { uri: b.url });
  a.socket.connect();
  await expectSoon(() => a.news).toEqual([...values, offer]);
});

test('SIGKILL ends waiting requests and loses no broadcast; a restart counts again', async () => {
  const { a, b, c } = await startThree();
  const askAll = () => Promise.all(['sockets', 'clients', 'servers'].map(a.names));
  expect(await askAll()).toEqual(['abc', 'abc', 'bc']);
  c.app.child.kill('SIGSTOP');
  const waiting = askAll();
  const numbers = [...Array(200).keys()];
  for (const number of numbers) {
    await a.emit(number);
    if (number === 20) await c.app.kill();
  }
  expect(await waiting).toEqual(['ab', 'ab', 'b']);
  await expectSoon(() => b.news).toEqual(numbers);
  const restarted = await start('c', a.address);
  await expectSoon(askAll).toEqual(['abc', 'abc', 'bc']);
  await expectSoon(() => restarted.names('sockets')).toBe('abc');
});

test('a client recovers at another server after its own has stopped', async () => {
  const a = await start('recovering-a');
  const b = await start('recovering-b', a.address);
  await expectSoon(() => a.names('servers')).toBe('recovering-b');
  const { id } = a.socket;
  await a.socket.emitWithAck('join', id, 'room');
  await b.emit('before', ['room']);
  await expectSoon(() => a.news).toEqual(['before']);
  await a.app.kill('SIGTERM');
  await b.emit(Buffer.from('missed'), ['room']);
  // As a load balancer would.
  Object.assign(a.socket.io, { uri: b.url });
  await new Promise<void>((resolve) => a.socket.once('connect', resolve).connect());
  await b.emit('after', ['room']);
  await expectSoon(() => a.news).toEqual(['before', Buffer.from('missed'), 'after']);
  expect([a.socket.recovered, a.socket.id]).toEqual([true, id]);
});

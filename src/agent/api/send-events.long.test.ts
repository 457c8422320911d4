/** Everything that a request starts ends with it. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { SILENT } from '../../core/logger.ts';
import { EventStream } from '../../features/kit/event-stream.ts';
import { LogReader } from '../events/log-reader.ts';

const agents = new Agents();
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const STREAMS = ['/v1/map?watch', '/v1/state?watch', '/v1/topics/x', '/v1/events'];

async function setUp() {
  const error = vi.fn<(text: string) => void>();
  const { agent } = await agents.start({ name: 'a', http: '0', logger: { ...SILENT, error } });
  const send = async (text: string): Promise<Socket> => {
    const socket = connect(Number(new URL(agent.url!).port), '127.0.0.1');
    await new Promise((resolve) => socket.write(text, resolve));
    return socket;
  };
  await (await fetch(`${agent.url}/v1/info`)).text(); // Starts the timers of `fetch`.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const ended = vi.spyOn(EventStream.prototype, 'return');
  return { agent, error, send, ended };
}

function head(method: string, path: string, headers = ''): string {
  return `${method} ${path} HTTP/1.1\r\nhost: localhost\r\n${headers}\r\n`;
}

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 5));
}

test.each(STREAMS)('HEAD %s has the headers of the stream, and keeps nothing', async (path) => {
  const { agent, ended } = await setUp();
  const { headers, status } = await fetch(agent.url + path, { method: 'HEAD' });
  expect([status, headers.get('content-type')]).toEqual([200, 'text/event-stream']);
  expect([vi.getTimerCount(), ended.mock.calls.length]).toEqual([0, 1]);
});

test('pipelined streams end with their connection', async () => {
  const { send } = await setUp();
  const closed = vi.spyOn(LogReader.prototype, 'close');
  const socket = await send(STREAMS.map((path) => head('GET', path)).join(''));
  await once(socket, 'data');
  socket.destroy();
  await until(() => closed.mock.calls.length > 0);
  expect(vi.getTimerCount()).toBe(0);
});

test('a pipelined request is answered in its turn', async () => {
  const { send } = await setUp();
  const socket = await send(head('GET', '/v1/tags') + head('GET', '/v1/events'));
  let received = '';
  socket.on('data', (part) => (received += String(part)));
  await until(() => received.includes('event: snapshot'));
  expect(received.match(/^HTTP\/1.1 200|(?<=})HTTP\/1.1 200/g)).toHaveLength(2);
  socket.destroy();
});

test('the log of events is closed after a client that stopped reading', async () => {
  const { agent, send, ended } = await setUp();
  const socket = await send(head('GET', '/v1/events?data'));
  await once(socket, 'readable');
  for (let i = 0; i < 40; i++) {
    await agent.cluster.map.set('x', `${i}`.repeat(400_000));
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  const timers = vi.spyOn(globalThis, 'setTimeout');
  socket.destroy();
  const keeping = () => timers.mock.calls.find(([, ms]) => ms === 300_000);
  await until(() => keeping() !== undefined);
  ended.mockClear();
  keeping()![0]();
  expect(ended).toHaveBeenCalledOnce();
});

test('a body that is abandoned changes nothing and logs no error', async () => {
  const { agent, error, send } = await setUp();
  for (const length of ['content-length: 9', 'transfer-encoding: chunked']) {
    const socket = await send(head('PUT', '/v1/map/x', `${length}\r\nexpect: 100-continue\r\n`));
    await once(socket, 'data');
    await once(socket.end('1').resume(), 'close');
  }
  expect((await fetch(`${agent.url}/v1/map/x`)).status).toBe(404);
  expect(error).not.toHaveBeenCalled();
});

/** The daemon's rules, over the table of all routes, so that a new route can't forget one. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { LiveCluster } from '../../live/live-cluster.ts';
import * as answers from '../api/answers.ts';
import { MemoryBudget } from '../transfers/memory-budget.ts';
import type { Route } from '../api/route.ts';
import { readServerSentEvents } from '../client/server-sent-events.ts';
import { ClientLimits } from '../http/client-limits.ts';
import { ROUTES } from './routes.ts';

const agents = new Agents();
afterEach(() => void vi.restoreAllMocks());
const WRITES = ROUTES.filter(({ method }) => method !== 'GET');
const TOKENS = { read: 'r'.repeat(22), write: 'w'.repeat(22), admin: 'a'.repeat(22) };

async function start() {
  const httpTokens = Object.entries(TOKENS).map((pair) => pair.join(':'));
  const { agent } = await agents.start({ name: 'a', http: '0', httpTokens });
  const send = async (
    { method, path }: Pick<Route, 'method' | 'path'>,
    { token = TOKENS.admin, ...init }: RequestInit & { token?: string } = {},
  ) => {
    const headers = { authorization: `Bearer ${token}`, ...(init.headers as object) };
    const filled = path.replace('{port}', '80').replace(/\{\w+\}/g, 'a');
    return fetch(agent.url + filled, { ...init, method, headers });
  };
  const open = async (): Promise<Socket> => {
    const socket = connect(Number(new URL(agent.url!).port), '127.0.0.1').on('error', () => {});
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    return socket;
  };
  return { cluster: agent.cluster, send, open };
}

const get = (path: string) => ({ method: 'GET', path }) as const;

test('no route changes a number', async () => {
  const { send } = await start();
  for (const route of WRITES) {
    const response = await send(route, { body: '{"value":{"id":1234567890123456789}}' });
    expect([route.path, response.status]).toEqual([route.path, 400]);
    expect(await response.text()).toContain('would change 1234567890123456789');
  }
});

test('no write ignores a condition', async () => {
  const { send } = await start();
  for (const route of WRITES) {
    for (const name of ['If-Match', 'If-None-Match', 'Last-Event-ID', 'Content-Range']) {
      const response = await send(route, { headers: { [name]: '*' } });
      expect(await response.json()).toMatchObject({
        status: 400,
        detail: expect.stringMatching(name),
      });
    }
  }
});

test('each body waits for the budget, with or without a length', async () => {
  const { send } = await start();
  const reserve = vi.spyOn(MemoryBudget.prototype, 'reserve');
  const text = '{'.repeat(100_000);
  for (const route of WRITES) {
    for (const body of [text, new Blob([text]).stream()]) {
      reserve.mockClear();
      expect((await send(route, { body, duplex: 'half' })).status).toBe(400);
      expect(reserve.mock.lastCall![1]).toBeGreaterThanOrEqual(text.length);
    }
  }
});

test('a stalled upload gives way, and large values arrive whole', async () => {
  const { cluster, open, send } = await start();
  const stalled = await open();
  const head = `host: a\r\nauthorization: Bearer ${TOKENS.write}\r\ncontent-length: ${2 ** 25}`;
  stalled.resume().write(`PUT /v1/map/b HTTP/1.1\r\n${head}\r\n\r\n"`);
  await send(get('/v1/tags'));
  const value = '€'.repeat(2 ** 22);
  const put = send({ method: 'PUT', path: '/v1/map/a' }, { body: JSON.stringify(value) });
  await once(stalled, 'close');
  expect((await put).status).toBe(200);
  await cluster.map.set('b', new Uint8Array([1]));
  expect((await (await send(get('/v1/map/a'))).json()) === value).toBe(true);
  const [a, b] = (await (await send(get('/v1/map'))).json()) as { value?: string }[];
  expect([a!.value === value, b]).toEqual([true, { key: 'b', base64: 'AQ==' }]);
});

test('uploads without a length take turns', async () => {
  const { send } = await start();
  async function* paced() {
    for (let i = 0; i < 20; i++) yield await sleep(5, new Uint8Array(2 ** 18));
  }
  const headers = { 'content-type': 'application/octet-stream' };
  const put = async () =>
    send({ method: 'PUT', path: '/v1/map/a' }, { body: paced(), duplex: 'half', headers });
  const responses = await Promise.all([put(), put(), put()]);
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 200]);
});

test('a connection with endless pipelined requests is closed', async () => {
  const { open, send } = await start();
  const socket = (await open()).resume();
  const head = `HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${TOKENS.read}\r\n\r\n`;
  socket.write(`GET /v1/events ${head}${`GET /v1/health/live ${head}`.repeat(2000)}`);
  await new Promise((resolve) => socket.once('close', resolve));
  expect((await send(get('/v1/members'))).status).toBe(200);
});

test('renewals and health checks pass the limit of requests', async () => {
  const { send } = await start();
  vi.spyOn(ClientLimits.prototype, 'allowRequest').mockReturnValue(false);
  const passed = [];
  for (const route of ROUTES)
    if ((await send(route)).status !== 429) passed.push(`${route.method} ${route.path}`);
  expect(passed).toEqual([
    'PUT /v1/leases/{lease}',
    'DELETE /v1/leases/{lease}',
    'PUT /v1/services/{name}/{port}',
    'GET /v1/health/live',
    'GET /v1/health/ready',
  ]);
});

test("a loop of reads uses up neither its own writes nor another token's reads", async () => {
  const { send } = await start();
  const allow = vi.spyOn(ClientLimits.prototype, 'allowRequest');
  await send(get('/v1/tags'), { token: TOKENS.write });
  await send(get('/v1/tags'), { token: TOKENS.read });
  await send(get('/v1/tags'), { token: 'wrong' });
  await send(get('/v1/tags'), { token: 'also wrong' });
  await send({ method: 'PUT', path: '/v1/map/a' }, { token: TOKENS.write, body: '1' });
  expect(new Set(allow.mock.calls.flat()).size).toBe(4);
});

test('idle connections give way to new ones, but a stream does not', async () => {
  const { cluster, open, send } = await start();
  const events = readServerSentEvents(await send(get('/v1/topics/a')));
  const first = (await open()).resume();
  for (let i = 0; i < 21; i++) await Promise.all(Array.from({ length: 100 }, open));
  for (const path of ['/v1/health/live', '/v1/members'])
    expect((await send(get(path))).status).toBe(200);
  await cluster.topic('a').publish(1);
  expect((await events.next()).value?.data).toContain('"value":1');
  expect(first.readyState).toBe('closed');
  await events.return();
});

test.for(ROUTES.filter(({ events, method }) => events && method === 'GET'))(
  '$path tells a returning client what it has missed',
  async ({ path, query = {} }) => {
    const { send } = await start();
    const url = path + ('watch' in query ? '?watch' : '');
    const response = await send(get(url), { headers: { 'last-event-id': 'earlier.7' } });
    const events = readServerSentEvents(response);
    const { data, id } = (await events.next()).value!;
    expect(id).toBeDefined();
    // Each list of instances replaces all earlier ones.
    expect(data).toMatch(/"dropped":null|"missed":null|"type":"instances"/);
    await events.return();
  },
);

test('a client library gets an id with an event, even if nothing has happened', async () => {
  const { send } = await start();
  for (const path of ['/v1/map?watch', '/v1/topics/a']) {
    const headers = { accept: 'text/event-stream' };
    const events = readServerSentEvents(await send(get(path), { headers }));
    const ready = { data: '{"type":"ready"}', id: expect.stringMatching(/\.0$/) };
    expect((await events.next()).value).toEqual(ready);
    await events.return();
  }
});

test('a watch and a topic resume without a loss', async () => {
  const { cluster, send } = await start();
  await cluster.map.set('a', 1);
  const read = async (path: string, lastId: string, act = async (): Promise<unknown> => 0) => {
    const events = readServerSentEvents(
      await send(get(path), { headers: { 'last-event-id': lastId } }),
    );
    await act();
    const { data, id = '' } = (await events.next()).value!;
    await events.return();
    return { notice: JSON.parse(data) as object, id };
  };
  const watch = await read('/v1/map?watch', '');
  const topic = await read('/v1/topics/a', '', async () => cluster.topic('a').publish(1));
  await Promise.all([cluster.map.delete('a'), cluster.topic('a').publish(2)]);
  const deletion = (await read('/v1/map?watch', watch.id)).notice;
  expect([deletion, 'value' in deletion]).toMatchObject([{ type: 'map-changed', key: 'a' }, false]);
  expect((await read('/v1/topics/a', topic.id)).notice).toMatchObject({ value: 2 });
});

test('no list of instances is given while the daemon cannot know it', async () => {
  const { cluster, send } = await start();
  const isPartial = vi.spyOn(LiveCluster.prototype, 'isViewPartial', 'get').mockReturnValue(true);
  cluster.services.offer('a', { port: 80 });
  const lists = ROUTES.filter(({ answer }) => answer === answers.serviceInstances);
  for (const route of [...lists, get('/v1/prometheus/targets')])
    expect([route.path, (await send(route)).status]).toEqual([route.path, 503]);
  const events = readServerSentEvents(await send(get('/v1/services/a?watch')));
  isPartial.mockReturnValue(false);
  expect(JSON.parse((await events.next()).value!.data).instances).toHaveLength(1);
  await events.return();
});

test("no route shows a handler's message to a read token", async () => {
  const { cluster, send } = await start();
  cluster.services.serve('a', () => {
    throw Object.assign(new SyntaxError('ada@example.com is taken'), { code: '23505' });
  });
  for (let i = 0; i < 5; i++) await cluster.services.send('a', 1, { key: 'k' }).catch(() => {});
  const textsFor = async (token: string) => {
    const routes = ROUTES.filter(({ answer, method }) => answer && method === 'GET');
    const texts = routes.map(async (route) => (await send(route, { token })).text());
    return (await Promise.all(texts)).join();
  };
  expect(await textsFor(TOKENS.write)).toContain('ada@example.com');
  const shown = await textsFor(TOKENS.read);
  expect(shown).toContain('"text":"SyntaxError 23505"');
  expect(shown).not.toContain('ada@example.com');
});

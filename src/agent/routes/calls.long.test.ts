/** Programs call skills with plain HTTP requests. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { SILENT } from '../../core/logger.ts';

const agents = new Agents();
const tokenOf = (role: string): string => `${role}-token-for-tests`;
const httpTokens = ['read', 'write'].map((role) => `${role}:${tokenOf(role)}`);
const PATIENT = { timeout: 60_000 };

async function start() {
  const own = { logger: SILENT, leaveTimeoutMs: 100 };
  const options = { name: 'daemon', http: '0', httpTokens, ...own };
  const daemon = await agents.start(options);
  const worker = await agents.start({ name: 'worker', seeds: [daemon.address], ...own });
  const { services } = worker.agent.cluster;
  const post = (path: string, init: RequestInit & { headers?: object } = {}, role = 'write') =>
    fetch(`${daemon.agent.url}/v1/calls/${path}`, {
      method: 'POST',
      ...init,
      headers: { authorization: `Bearer ${tokenOf(role)}`, ...init.headers },
    });
  /** Resolves to the status, and the body or the code of the error. */
  const call = async (...request: Parameters<typeof post>): Promise<string> => {
    const response = await post(...request);
    const text = await response.text();
    return `${response.status} ${response.ok ? text : JSON.parse(text).code}`;
  };
  /** Serves a skill whose handlers run until they're cancelled. */
  const serveEndless = (concurrency: number) => {
    const counts = { started: 0, cancelled: 0 };
    const run = async ({ signal }: { signal: AbortSignal }) => {
      counts.started++;
      if (!signal.aborted) await once(signal, 'abort');
      counts.cancelled++;
    };
    services.serve('endless', run, { concurrency });
    return counts;
  };
  return { ...daemon, call, options, post, serveEndless, services };
}

test('the body is the payload, and the response is the result', async () => {
  const { call, post, services } = await start();
  services.serve('a/echo', ({ payload }) => payload, { tags: { v: '1,x=2' } });
  expect(await call('a%2Fecho?timeout=60', { body: '{"a":[1]}' })).toBe('200 {"a":[1]}');
  expect(await call('a%2Fecho?key=k&tag=v=1%5C,x=2')).toBe('200 null');
  const headers = { 'content-type': 'application/octet-stream' };
  const largest = new Uint8Array(2 ** 20).fill(200);
  expect(await (await post('a%2Fecho', { headers, body: largest })).bytes()).toEqual(largest);
  const body = new Uint8Array(2 ** 20 + 1);
  expect(await call('a%2Fecho', { headers, body })).toBe('413 MESSAGE_TOO_LARGE');
  expect(await call('a%2Fecho', { body: '{"a":1,}' })).toBe('400 VALUE_UNUSABLE');
  expect(await call('a%2Fecho?timeout=1h')).toBe('400 BAD_OPTION');
  expect(await call('a%2Fecho', {}, 'read')).toBe('403 NO_ACCESS');
});

test('each failure has its status', async () => {
  const { call, client, post, serveEndless, services } = await start();
  services.serve('throws', () => Promise.reject(Object.assign(new Error('no'), { code: 'E_DB' })));
  const counts = serveEndless(1);
  const thrown = await post('throws?timeout=60');
  expect([thrown.status, await thrown.json()]).toMatchObject([
    502,
    { error: { code: 'HANDLER_FAILED', cause: { code: 'E_DB', message: 'no' } } },
  ]);
  await expect(client.call('throws').next()).rejects.toMatchObject({ cause: { code: 'E_DB' } });
  expect(await call('nobody?timeout=50ms')).toBe('404 NO_SUCH_MEMBER');
  const first = call('endless?timeout=5');
  await expect.poll(() => counts.started).toBe(1);
  expect(await call('endless?timeout=50ms')).toBe('503 QUEUE_FULL');
  expect(await first).toBe('504 SEND_TIMEOUT');
});

test("the library's own messages can't be sent", async () => {
  const { call } = await start();
  for (const name of ['hearsay:turn', 'hearsay%2Fcache', 'hearsay:turn?stream'])
    expect(await call(name)).toBe('400 BAD_OPTION');
});

test('a stream has its items, and then its end or its error', async () => {
  const { call, client, services } = await start();
  services.serve('write', async function* ({ payload }) {
    yield* ['a', new Uint8Array([255]), null];
    if (payload === 'fail') throw new Error('out of ink');
  });
  const text = await call('write?stream&timeout=60');
  expect(Array.from(text.matchAll(/^data: (.*)/gm), ([, data]) => JSON.parse(data!))).toEqual([
    { type: 'item', value: 'a' },
    { type: 'item', base64: '/w==' },
    { type: 'item', value: null },
    { type: 'end' },
  ]);
  const items: unknown[] = [];
  const read = async () => {
    for await (const item of client.call('write', 'fail')) items.push(item);
  };
  await expect(read()).rejects.toMatchObject({ code: 'HANDLER_FAILED' });
  expect(items).toEqual(['a', new Uint8Array([255]), null]);
});

test.for(['', '&stream'])('a client that disconnects cancels its call%s', async (stream) => {
  const { call, client, serveEndless } = await start();
  const counts = serveEndless(1);
  const stop = new AbortController();
  for (let i = 0; i < 2; i++)
    void call(`endless?timeout=600${stream}`, { signal: stop.signal }).catch(() => {});
  const states = async () => (await client.calls()).calls.map(({ state }) => state);
  await expect.poll(states, PATIENT).toEqual(['running', 'waiting']);
  stop.abort();
  await expect.poll(states, PATIENT).toEqual([]);
  expect(counts.cancelled).toBe(counts.started);
});

test('a revoked token cancels its call', async () => {
  const { agent, call, options, serveEndless } = await start();
  const counts = serveEndless(1);
  const outcome = call('endless?timeout=600').catch(() => 'cut');
  await expect.poll(() => counts.started, PATIENT).toBe(1);
  agent.reload({ ...options, httpTokens: httpTokens.slice(0, 1) });
  expect(await outcome).toBe('cut');
  await expect.poll(() => counts.cancelled, PATIENT).toBe(1);
});

test('a handler that blocks past its deadline counts as failed', async () => {
  const { agent, client } = await start();
  const { services } = agent.cluster;
  const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
  services.serve('block', block);
  await services.send('block', 1, { timeoutMs: 1000 }).catch(() => {});
  expect((await client.calls()).skills).toMatchObject([{ instances: [{ recent: 1, failed: 1 }] }]);
});

test('a call that the daemon abandons does not look finished', async () => {
  const { agent, client, serveEndless } = await start();
  const counts = serveEndless(1);
  const outcome = client.call('endless', 1, { timeoutMs: 60_000 }).next();
  outcome.catch(() => {});
  await expect.poll(() => counts.started, PATIENT).toBe(1);
  await agent.close();
  await expect(outcome).rejects.toMatchObject({ code: 'NO_AGENT' });
});

test('callers that never read are limited, and pause their handlers', async () => {
  const { agent, call, services } = await start();
  let [started, ended, items] = [0, 0, 0];
  const item = 'x'.repeat(64_000);
  async function* flood() {
    started++;
    try {
      for (;;) yield (items++, item);
    } finally {
      ended++;
    }
  }
  services.serve('flood', flood, { concurrency: 4 });
  const headers = `host: a\r\nauthorization: Bearer ${tokenOf('write')}`;
  const request = `POST /v1/calls/flood?stream&timeout=600 HTTP/1.1\r\n${headers}\r\n\r\n`;
  const sockets = Array.from({ length: 300 }, () => {
    const socket = connect(Number(new URL(agent.url!).port), '127.0.0.1').on('error', () => {});
    socket.write(request);
    return socket;
  });
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  await expect.poll(() => started, PATIENT).toBeGreaterThanOrEqual(4);
  await expect.poll(() => call('other?timeout=1ms'), PATIENT).toBe('429 TOO_MANY_REQUESTS');
  // The kernel's buffers take a few megabytes of each stream.
  expect(items / started).toBeLessThan(500);
  for (const socket of sockets) socket.destroy();
  await expect.poll(() => call('other?timeout=1ms'), PATIENT).toBe('404 NO_SUCH_MEMBER');
  await expect.poll(() => ended === started, PATIENT).toBe(true);
});

test('the status includes the calls, unless the client prefers it minimal', async () => {
  const { call, client, services } = await start();
  services.serve('throws', () => Promise.reject(new Error('no')));
  services.offer('web', { port: 80 });
  for (let i = 0; i < 3; i++) await call('throws?timeout=60');
  await expect
    .poll(() => client.status(), PATIENT)
    .toMatchObject({
      verdict: 'failing',
      services: [{ name: 'throws', healthy: 1, troubles: [{ type: 'failing' }] }, { name: 'web' }],
    });
  expect((await client.status({ isMinimal: true })).services[0]).not.toHaveProperty('troubles');
  expect(await client.skills('web')).toEqual({ skills: [], unanswered: [], ageMs: 0 });
});

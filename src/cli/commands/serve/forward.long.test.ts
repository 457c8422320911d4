import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { declineOf } from '../../../features/kit/declined.ts';
import { isStream, openSource } from '../../../features/send/api/source.ts';
import { forward } from './forward.ts';

const [JSON_TYPE, EVENTS, LINES] = [
  'application/json',
  'text/event-stream',
  'application/x-ndjson',
];

async function worker(answer: (response: ServerResponse) => unknown, finishMsMax = 0) {
  const server = createServer((_, response) => answer(response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  const stop = new AbortController();
  const call = (more = {}) => {
    const message = { name: 'w', from: 'g', payload: 1, leftMs: 5000, signal: stop.signal };
    return forward({ url, headers: { authorization: 't' }, finishMsMax }, { ...message, ...more });
  };
  return { call, server, stop };
}

/** The result or the items, and then the message of any error. */
async function outcomeOf(answer: (response: ServerResponse) => unknown): Promise<unknown[]> {
  const got: unknown[] = [];
  try {
    const result = await (await worker(answer)).call();
    for await (const item of isStream(result) ? openSource(result).items : [result]) got.push(item);
  } catch (error) {
    got.push(`error: ${(error as Error).message}`);
  }
  return got;
}

const typed = (type: string, response: ServerResponse) => response.setHeader('content-type', type);
const error = (text: string) => expect.stringMatching(`^error: .*${text}`);

test.for([
  [JSON_TYPE, '\ufeff{"a":[1]}', [{ a: [1] }]],
  [
    JSON_TYPE,
    '[9007199254740993,9007199254740991,1e999]',
    [['9007199254740993', 2 ** 53 - 1, '1e999']],
  ],
  [JSON_TYPE, '', [undefined]],
  [JSON_TYPE, '{"secret', ['error: its server sent invalid JSON']],
  ['text/plain', '42', ['42']],
  ['image/png', '\0', [Buffer.of(0)]],
  [LINES, '1\n\n{"a":2}\r\n3', [1, { a: 2 }, 3]],
  [LINES, '1\nsecret\n', [1, 'error: its server sent invalid JSON']],
  [
    EVENTS,
    ': ping\n\ndata: {"a":1}\n\ndata:  42\n\ndata: [\n\ndata: [DONE]\n\n',
    [{ a: 1 }, ' 42', '['],
  ],
  [EVENTS, 'data: a\n\ndata: b\n', ['a', 'b']],
  [EVENTS, ': ping\n\n', []],
  [EVENTS, 'data: a\n\ndata: {"b', ['a', error('middle of a line')]],
  [LINES, '\ufeff1\n', [1]],
  [EVENTS, ': hi\n{"error":1}\n', [error('each needs a line `data: …`')]],
  [EVENTS, 'bare tokens\n', [error('each needs a line `data: …`')]],
  [
    EVENTS,
    'data: a\n\nevent: error\ndata: secret\n\n',
    ['a', 'error: its server sent an error event'],
  ],
] as const)('%s with the body %j', async ([type, body, outcome]) => {
  expect(await outcomeOf((response) => typed(type, response).end(body))).toEqual(outcome);
});

test('[DONE] ends a stream whose connection stays open', async () => {
  const body = 'data: a\n\ndata: [DONE]\n\n';
  expect(await outcomeOf((response) => typed(EVENTS, response).write(body))).toEqual(['a']);
});

test.for([
  [JSON_TYPE, ''],
  [LINES, ''],
  [EVENTS, ''],
  [EVENTS, 'data: '],
  [EVENTS, '\n: ping\ndata: '],
] as const)('an endless value of %s is cut off (%j)', async ([type, start]) => {
  const flood = (response: ServerResponse) => {
    const write = () => response.write(start + 'x'.repeat(100_000));
    typed(type, response).on('drain', write);
    write();
  };
  expect(await outcomeOf(flood)).toEqual([error('over 1 MiB')]);
});

test.for([
  ['', 'without a response'],
  ['HTTP/1.1 101 x\r\nupgrade: x\r\nconnection: upgrade\r\n\r\n', 'without a response'],
  ['secret\r\n\r\n', 'invalid HTTP'],
  ['HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nx', 'in the middle of its response'],
  ['HTTP/1.1 307 x\r\nlocation: /\r\n\r\n', 'redirects are not followed'],
])('the raw response %j fails with its cause', async ([raw, text]) => {
  expect(await outcomeOf(({ socket }) => socket!.end(raw!))).toEqual([error(text!)]);
});

test.for([
  [429, undefined, 1000],
  [429, '20', 20_000],
  [503, '2', 2000],
  [503, undefined, undefined],
  [422, '2', undefined],
] as const)('status %i with Retry-After %s declines for %s ms', async ([status, header, ms]) => {
  const headers = { 'content-type': JSON_TYPE, ...(header && { 'retry-after': header }) };
  const { call } = await worker((response) => response.writeHead(status, headers).end('"secret"'));
  const thrown = (await call().catch((reason) => reason)) as Error;
  expect([thrown.message, declineOf(thrown)?.retryAfterMs]).toEqual([`HTTP status ${status}`, ms]);
  if (ms === undefined) expect(thrown).toMatchObject({ status, data: 'secret' });
});

test('a server that is down declines', async () => {
  const { call, server } = await worker(() => {});
  await once(server.close(), 'close');
  expect(declineOf(await call().catch((reason) => reason))?.message).toContain('ECONNREFUSED');
});

test("a caller's key can't add a header", async () => {
  const { call } = await worker((response) =>
    typed(JSON_TYPE, response).end(JSON.stringify(response.req.headers)),
  );
  expect(await call({ key: 'é\r\nx: 1' })).toMatchObject({
    'hearsay-key': '%C3%A9%0D%0Ax%3A%201',
    'hearsay-timeout-ms': '5000',
    authorization: 't',
  });
});

test.for([
  [undefined, 60_000],
  ['k', 50],
] as const)('a cancel hangs up on a hung server, with the key %s', async ([key, finishMsMax]) => {
  const { call, stop } = await worker(() => stop.abort(), finishMsMax);
  await expect(call({ key })).rejects.toThrow('without a response');
});

test('a cancelled turn lasts until its server has answered', async () => {
  let hasAnswered = false;
  const { call, stop } = await worker((response) => {
    stop.abort();
    setTimeout(() => (hasAnswered = Boolean(response.end())), 100);
  }, 60_000);
  await call({ key: 'k' }).catch(() => {});
  expect(hasAnswered).toBe(true);
});

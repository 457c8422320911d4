/** Requests that an agent refuses by HTTP, and its sentences. */
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';

const agents = new Agents();

async function startAgent() {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  return async (request: string, body?: string): Promise<string> => {
    const [method = '', path = ''] = request.split(' ');
    const response = await fetch(agent.url + path, { method, body: body ?? null });
    const text = await response.text();
    expect(response.headers.get('content-type')).toMatch(/json/);
    const { detail } = JSON.parse(text) as { detail?: string };
    return `${response.status} ${detail ?? text}`;
  };
}

test('a wrong field is named, with what to give', async () => {
  const send = await startAgent();
  const refusals = [
    ['POST /v1/tags', '{"tags":{"":"x"}}', 'tags: names cannot be empty'],
    ['POST /v1/tags', '{}', 'tags: is missing: expected `key: value` pairs, or key=value'],
    ['PATCH /v1/tags', '{"remove":"x"}', 'remove: expected a list, not x'],
    ['POST /v1/query', '{}', 'name: is missing: expected a string'],
    ['POST /v1/query', '{"name":"x","limit":0.5}', 'query: the answer limit must be at least 1'],
    ['PUT /v1/impairments', '{"mode":"x"}', 'mode: expected one of drop, reject, not x'],
    ['POST /v1/topics/x', '{"value":1,"base64":"AAAA"}', 'set `value` or `base64`, not both'],
    ['POST /v1/topics/x', '{"base64":"?"}', 'base64: expected bytes in base64'],
    [
      'PUT /v1/map/x',
      'hello',
      'the body is not valid JSON: send JSON (strings need double quotes)',
    ],
    ['PUT /v1/map/x', undefined, 'the body is missing: send JSON'],
    ['POST /v1/traces', '{"seq":1.5}', 'seq: expected a whole number, not 1.5'],
    ['GET /v1/members?all&all=0', undefined, 'all: pass this parameter only once'],
  ] as const;
  for (const [request, body, text] of refusals) {
    expect([request, await send(request, body)]).toEqual([
      request,
      expect.stringContaining(`400 ${text}`),
    ]);
  }
});

test('values that are too large or too deep are refused', async () => {
  const send = await startAgent();
  const deep = '['.repeat(100_000) + ']'.repeat(100_000);
  expect(await send('PUT /v1/map/x', deep)).toMatch(/^400 map\.set x: .* is nested too deeply/);
  const large = JSON.stringify('x'.repeat(17_000_000));
  expect(await send('PUT /v1/map/x', large)).toMatch(/^413 /);
  expect(await send('POST /v1/topics/x', `{"value":"${'x'.repeat(2 ** 20)}"}`)).toMatch(/^413 /);
});

test('an unknown route says what exists', async () => {
  const send = await startAgent();
  expect(await send('PUT /v1/tags')).toBe(
    '405 /v1/tags does not allow PUT: use GET or POST or PATCH',
  );
  expect(await send('GET /v2/info')).toBe('404 unknown route GET /v2/info');
  for (const path of ['map', 'state', 'topics', 'members/a/state']) {
    expect(await send(`GET /v1/${path}/limits/rate`)).toMatch(/^404 .* as %2F$/);
  }
  const name = 'a name in a path cannot be empty, `.` or `..`';
  expect(await send('PUT /v1/state/%2e', '1')).toBe(`404 unknown route PUT /v1/state/: ${name}`);
  expect(await send('PUT /v1/state/..', '1')).toBe(`404 unknown route PUT /v1/: ${name}`);
});

test('a published event is identified for its trace', async () => {
  const send = await startAgent();
  const published = (await send('POST /v1/topics/x', '{"value":1,"trace":true}')).slice(4);
  expect(JSON.parse(published)).toEqual({ origin: 'a', seq: 1 });
  expect(await send('POST /v1/traces', published)).toMatch(/^200 .*"origin":"a"/);
});

test('a body means what its headers say, or is refused', async () => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  const put = async (headers: Record<string, string>, body: Uint8Array<ArrayBuffer>) =>
    (await fetch(`${agent.url}/v1/map/x`, { method: 'PUT', headers, body })).status;
  const number = new TextEncoder().encode('1.50');
  expect(await put({ 'content-type': 'Application/Octet-Stream ; a=b' }, number)).toBe(200);
  const compressed = { 'content-type': 'application/octet-stream', 'content-encoding': 'gzip' };
  expect(await put(compressed, new Uint8Array(gzipSync('2')))).toBe(415);
  const latin1 = new Uint8Array(Buffer.from('"é"', 'latin1'));
  expect(await put({ 'content-type': 'application/json; charset=latin1' }, latin1)).toBe(400);
  expect(agent.cluster.map.get('x')).toEqual(number);
});

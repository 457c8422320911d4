/** Invalid HTTP requests get the right status and one sentence, and change nothing. */
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Agents } from '../../agent/agents.ts';

const agents = new Agents();

interface Sent {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** Sends the path as it is. `fetch` would resolve dots. */
async function send(url: string, path: string, { method = 'GET', headers = {}, body }: Sent = {}) {
  const { hostname, port } = new URL(url);
  return new Promise<{ status: number; allow: string | undefined; text: string }>(
    (resolve, reject) => {
      const call = request({ hostname, port, path, method, headers, agent: false }, (response) => {
        const { statusCode: status = 0, headers: answered } = response;
        text(response).then((text) => resolve({ status, allow: answered.allow, text }), reject);
      });
      call.on('error', reject);
      call.end(body);
    },
  );
}

async function startAgent() {
  const { agent, client } = await agents.start({ name: 'a', http: '0', tags: { role: 'db' } });
  return { url: agent.url!, client };
}

test('paths with dots lead nowhere', async () => {
  const { url } = await startAgent();
  const paths = ['/../package.json', '/..%2fpackage.json', '/%2e%2e/%2e%2e/package.json'];
  for (const path of [...paths, '/playground/..%2f..%2fpackage.json']) {
    expect((await send(url, path)).status).toBe(404);
  }
  expect((await send(url, '/v1/members/..%2finfo')).text).toContain('NO_SUCH_MEMBER');
});

test('wrong requests get the right status and change nothing', async () => {
  const { url, client } = await startAgent();
  const refused = async (method: string, path: string, body?: string, headers = {}) => {
    const { status, allow, text } = await send(url, path, {
      method,
      headers,
      ...(body && { body }),
    });
    const { detail } = JSON.parse(text) as { detail: string };
    return [status, detail, allow].filter((part) => part !== undefined).join(' ');
  };
  const large = { 'content-length': '99999999' };
  expect(await refused('POST', '/v1/info')).toMatch(/^405 \/v1\/info .*POST.* GET, HEAD$/);
  expect(await refused('GET', '/v1/members?al')).toMatch(/^400 .*did you mean `all`\?$/);
  expect(await refused('GET', '/v1/members?all=maybe')).toMatch(/^400 all: /);
  expect(await refused('POST', '/v1/tags', '{"tags":{"role":1}}')).toMatch(/^400 tags\.role: /);
  expect(await refused('POST', '/v1/tags', '{"tag":{}}')).toMatch(/^400 .*did you mean `tags`\?$/);
  expect(await refused('POST', '/v1/tags', '{')).toMatch(/^400 .*JSON/);
  expect(await refused('POST', '/v1/tags', ' ', large)).toMatch(/^413 .*2097152/);
  expect(await refused('PUT', '/v1/state/x', '1', large)).toMatch(/^413 /);
  expect(await refused('DELETE', '/')).toBe('404 unknown route DELETE /');
  expect(await client.tags()).toEqual({ role: 'db' });
  expect(await client.entries('state')).toEqual([]);
});

test('random requests never cause an internal error', async () => {
  const { url, client } = await startAgent();
  const path = fc
    .array(
      fc.constantFrom('v1', 'members', 'state', 'a', '..', '%2e', '%zz', '?all', '&x=', '', '*'),
    )
    .map((parts) => `/${parts.join('/')}`);
  const method = fc.constantFrom('GET', 'PUT', 'PATCH', 'DELETE', 'OPTIONS');
  await fc.assert(
    fc.property(method, path, fc.json(), async (method, path, body) => {
      const { status } = await send(url, path, method === 'GET' ? {} : { method, body });
      expect(status).toBeLessThan(500);
    }),
    { numRuns: 200 },
  );
  expect(await client.info()).toMatchObject({ phase: 'running' });
});

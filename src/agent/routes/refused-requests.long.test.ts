/** Each route that changes something, with each reason to refuse it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { listAllNodes } from '../../../test/support/list-all-nodes.ts';
import { drawSecret, drawSecretBeside, parseSecret } from '../../live/net/secret.ts';
import type { Agent } from '../agent.ts';
import { ROLES, type Route } from '../api/route.ts';
import { ClientLimits } from '../http/client-limits.ts';
import { ROUTES } from './routes.ts';

const agents = new Agents();
afterEach(() => void vi.restoreAllMocks());
const tokenOf = (role: string): string => role.padEnd(32, '-');
const bearer = (role: string) => ({ authorization: `Bearer ${tokenOf(role)}` });
const first = drawSecret();
const second = drawSecretBeside([parseSecret(first)]);
const change = { fingerprint: parseSecret(second).fingerprint, force: true };
const CHANGING = ROUTES.filter(({ method, role }) => method !== 'GET' && role !== 'read');

/** Valid bodies. Each route that is missing here has none. */
function bodiesFor(seed: string): Readonly<Record<string, unknown>> {
  return {
    'POST /v1/join': { seeds: [seed] },
    'POST /v1/evict': { name: 'b' },
    'POST /v1/tags': { tags: { new: '1' } },
    'PATCH /v1/tags': { tags: { new: '1' } },
    'PUT /v1/state/{key}': 2,
    'PUT /v1/map/{key}': 2,
    'POST /v1/topics/{topic}': { value: 2 },
    'POST /v1/query': { name: 'x' },
    'POST /v1/keys': { secret: drawSecretBeside([first, second].map(parseSecret)) },
    'POST /v1/keys/use': change,
    'POST /v1/keys/remove': change,
    'PUT /v1/impairments': { delayMs: 2 },
  };
}

async function start() {
  listAllNodes();
  const secretFile = join(agents.folder, 'secret');
  writeFileSync(secretFile, `${first}\n${second}\n`);
  const httpTokens = ROLES.slice(1).map((role) => `${role}:${tokenOf(role)}`);
  const http = { http: '0', httpTokens, allowImpairments: true };
  const { agent, client, address } = await agents.start({ name: 'a', secretFile, ...http });
  await agents.start({ name: 'b', secretFile, seeds: [address] });
  const outsider = await agents.start({ name: 'c', secret: first });
  const { cluster } = agent;
  const received: unknown[] = [];
  cluster.state.set('x', 1);
  await cluster.map.set('x', 1);
  await client.impair({ delayMs: 1 });
  cluster.topic('x').on((event) => received.push(event));
  cluster.answer('x', (query) => void received.push(query));
  const stateOf = async () => ({
    phase: cluster.phase,
    members: cluster.members.all().map(({ name, tags }) => [name, tags]),
    live: cluster.members.size,
    data: [cluster.state.get('x'), cluster.map.get('x'), ...received],
    locks: cluster.lockStatus,
    keys: [await client.keys(), readFileSync(secretFile, 'utf8')],
    impairments: agent.impairments.settings,
  });
  return { agent, bodies: bodiesFor(outsider.address), stateOf };
}

async function send({ url }: Agent, route: string, headers: object, body?: unknown) {
  const filled = route.replace('{port}', '80').replace(/\{\w+\}/, 'x');
  const [method = '', path = ''] = filled.split(' ');
  const text = typeof body === 'string' ? body : (JSON.stringify(body) ?? null);
  const response = await fetch(url + path, { method, headers: { ...headers }, body: text });
  return { status: response.status, text: await response.text() };
}

const nameOf = ({ method, path }: Route): string => `${method} ${path}`;

test('a refused request changes nothing', async () => {
  const { agent, bodies, stateOf } = await start();
  const before = await stateOf();
  const admin = bearer('admin');
  const large = 'x'.repeat(2 ** 20);
  const requests: (readonly [status: number, route: string, headers: object, body?: unknown])[] = [
    ...CHANGING.flatMap((route) => {
      const [name, lower] = [nameOf(route), ROLES[ROLES.indexOf(route.role) - 1]!];
      return [
        [401, name, {}, bodies[name]],
        [401, name, bearer('wrong'), bodies[name]],
        [403, name, bearer(lower), bodies[name]],
        [403, name, { ...admin, origin: 'https://other.example' }, bodies[name]],
        [400, `${name}?unknown`, admin, bodies[name]],
        [400, name, admin, '{'],
      ] as const;
    }),
    [403, 'POST /v1/query', bearer('write'), { name: 'hearsay:keys' }],
    [404, 'POST /v1/evict', admin, { name: 'nobody' }],
    [400, 'POST /v1/evict', admin, { name: 'a' }],
    [400, 'POST /v1/keys', admin, { secret: 'short' }],
    [400, 'POST /v1/keys/use', admin, { fingerprint: first }],
    [400, 'POST /v1/keys/remove', admin, { fingerprint: parseSecret(first).fingerprint }],
    [400, 'POST /v1/keys/rotate', admin, { secret: 'short' }],
    [400, 'PUT /v1/impairments', admin, { delayMs: 2, loss: 7 }],
    [400, 'PUT /v1/impairments', admin, { delayMs: 2, cut: ['no address'] }],
    [413, 'POST /v1/tags', admin, { tags: { large } }],
    [413, 'PATCH /v1/tags', admin, { tags: { large } }],
    [413, 'POST /v1/topics/x', admin, { value: large }],
    [413, 'POST /v1/query', admin, { name: 'x', payload: large }],
    [413, 'PUT /v1/state/x', admin, JSON.stringify(large.repeat(17))],
    [413, 'PUT /v1/map/x', admin, JSON.stringify(large.repeat(17))],
  ];
  for (const [expected, route, headers, body] of requests) {
    const { status, text } = await send(agent, route, headers, body);
    expect([route, status, await stateOf()]).toEqual([route, expected, before]);
    expect(text).not.toContain(first);
  }
  vi.spyOn(ClientLimits.prototype, 'allowRequest').mockReturnValue(false);
  for (const name of CHANGING.filter(({ isVital }) => !isVital).map(nameOf)) {
    const { status } = await send(agent, name, admin, bodies[name]);
    expect([name, status, await stateOf()]).toEqual([name, 429, before]);
  }
});

test('a node that has left refuses writes, and keeps its data', async () => {
  const { agent, bodies, stateOf } = await start();
  await agent.cluster.leave();
  const before = await stateOf();
  // Keys, impairments and the leases of clients belong to the process.
  const names = CHANGING.map(nameOf).filter(
    (name) => !/join|leave|leases|impair|keys(?!.rot)/.test(name),
  );
  for (const name of names) {
    const { status } = await send(agent, name, bearer('admin'), bodies[name]);
    expect([name, status, await stateOf()]).toEqual([name, 409, before]);
  }
});

test('open streams do not refuse a query, a rotation or a lock that has begun', async () => {
  const { agent, bodies } = await start();
  vi.spyOn(ClientLimits.prototype, 'allowRequest').mockReturnValue(true);
  const readers = new AbortController();
  const options = { headers: bearer('read'), signal: readers.signal };
  const streams: Response[] = [];
  do streams.push(await fetch(`${agent.url}/v1/topics/y`, options));
  while (streams.at(-1)!.status === 200);
  expect([streams.length, streams.at(-1)!.status]).toEqual([513, 429]);
  // The stream of a lock has no end, and a call only streams on request.
  const streaming = CHANGING.filter(({ events, path }) => events && !/locks|calls/.test(path));
  for (const name of streaming.map(nameOf)) {
    const { status, text } = await send(agent, name, bearer('admin'), bodies[name]);
    expect([name, status, text]).toEqual([name, 200, expect.stringMatching(/summary|rotated/)]);
  }
  const lock = { ...options, method: 'POST', headers: bearer('write') };
  expect((await fetch(`${agent.url}/v1/locks/x`, lock)).status).toBe(200);
  readers.abort();
});

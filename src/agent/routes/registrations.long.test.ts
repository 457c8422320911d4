/** A program registers its service with plain HTTP requests. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { SILENT } from '../../core/logger.ts';
import type { AgentOptions } from '../options/agent-options.ts';

const agents = new Agents();
const tokenOf = (role: string): string => `${role}-token-for-tests`;
const httpTokens = ['read', 'write', 'admin'].map((role) => `${role}:${tokenOf(role)}`);
const LONG = { ttlMs: 600_000 };

async function start(more: Partial<AgentOptions> = {}) {
  const warn = vi.fn<(text: string) => void>();
  const options = { name: 'a', bind: '127.0.0.1:0', http: '0', httpTokens, ...more };
  const { address, agent } = await agents.start({ ...options, logger: { ...SILENT, warn } });
  /** Resolves with the status and the body. */
  const send = async (request: string, body?: unknown, role = 'write'): Promise<string> => {
    const [method, path] = request.split(' ') as [string, string];
    const headers = { authorization: `Bearer ${tokenOf(role)}` };
    const url = `${agent.url}${path.startsWith('/') ? '' : '/v1/services/'}${path}`;
    const response = await fetch(url, { method, headers, body: JSON.stringify(body) ?? null });
    return `${response.status} ${await response.text()}`;
  };
  const listed = () => agent.cluster.services.all().map((one) => `${one.service} ${one.address}`);
  return { address, agent, listed, options, send, warn };
}

test('other members see a registration, its changes and its withdrawal', async () => {
  const { address, send } = await start();
  const { services } = (await agents.start({ name: 'b', seeds: [address] })).agent.cluster;
  expect(await send('PUT web/80', { ...LONG, tags: { v: '1' } })).toBe('200 {"created":true}');
  await expect
    .poll(() => services.list('web'))
    .toMatchObject([{ member: 'a', address: '127.0.0.1:80', tags: { v: '1' }, weight: 1 }]);
  expect(await send('PUT web/80', { ...LONG, weight: 3 })).toBe('200 {"created":false}');
  await expect
    .poll(() => services.list('web').map((one) => [one.tags, one.weight]))
    .toEqual([[{}, 3]]);
  expect(await send('DELETE web/80')).toBe('200 {"withdrawn":true}');
  expect(await send('DELETE web/80')).toBe('200 {"withdrawn":false}');
  await expect.poll(() => services.list('web')).toEqual([]);
});

test('an instance lasts while it is renewed, and renewals write nothing', async () => {
  const { agent, listed, send, warn } = await start();
  let writes = 0;
  agent.cluster.on('state-changed', () => writes++);
  await send('PUT web/80', { ttlMs: 3000, tags: { a: '1', b: '2' } });
  for (let i = 0; i < 8; i++) {
    await sleep(500);
    const renewal = { ttlMs: 3000, tags: { b: '2', a: '1' } };
    expect(await send('PUT web/80', renewal)).toBe('200 {"created":false}');
  }
  expect(writes).toBe(1);
  await expect.poll(listed, { timeout: 30_000 }).toEqual([]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"web" on port 80 has expired')]]);
});

test('it needs the write role, and the admin role for another host', async () => {
  const { listed, send } = await start();
  expect(await send('PUT web/80', LONG, 'read')).toMatch(/^403 /);
  expect(await send('PUT web/80?host=10.0.0.9', LONG)).toMatch(/^403 .*requires the admin role/);
  expect(await send('PUT web/80?host=10.0.0.9', LONG, 'admin')).toMatch(/^200 /);
  expect(await send('DELETE web/80?host=10.0.0.9')).toMatch(/^403 /);
  for (const host of ['', '127.0.0.1', '0.0.0.0', '::FFFF:127.0.0.1'])
    await send(`PUT web/80?host=${host}`, LONG);
  for (const method of ['PUT', 'DELETE'])
    expect(await send(`${method} /v1/state/hearsay%2Fservices%2Fweb`, {})).toMatch(/^403 /);
  expect(listed()).toEqual(['web 10.0.0.9:80', 'web 127.0.0.1:80']);
});

test.for([
  ['PUT web/http', {}, 'a port from 1 to 65535'],
  ['PUT web/0', {}, 'a port from 1 to 65535'],
  ['PUT web/65536', {}, 'a port from 1 to 65535'],
  ['PUT web/80', { ttlMs: 10 }, 'ttlMs: expected milliseconds from 1000 to 3600000'],
  ['PUT web/80', { ttlMs: 3_600_001 }, 'ttlMs: expected milliseconds from 1000 to 3600000'],
  ['PUT web/80', { weight: -1 }, 'weight: expected a non-negative number'],
  ['PUT web/80', { check: { command: 'true' } }, 'unknown option `check`'],
  ['PUT web/80?host=a%20b', {}, 'host: expected a host name or an IP address'],
] as const)('it refuses %s with %j', async ([request, body, cause]) => {
  const { listed, send } = await start();
  expect(await send(request, body, 'admin')).toMatch(new RegExp(`^400 .*${cause}`));
  expect(listed()).toEqual([]);
});

test('a configured service is out of reach, and displaces registrations', async () => {
  const web = { name: 'web', port: 80 };
  const { agent, listed, options, send, warn } = await start({ services: [web] });
  for (const request of ['PUT web/80', 'PUT web/81', 'DELETE web/80'])
    expect(await send(request, {}, 'admin')).toMatch(/^403 .*in this daemon's config file/);
  for (let port = 1; port <= 255; port++)
    await send(`PUT ${port > 1 ? 'job' : 'db'}/${port}`, LONG);
  expect(await send('PUT job/256', LONG)).toMatch(/^400 .*at most 256 instances/);
  expect(await send('PUT job/255', LONG)).toBe('200 {"created":false}');

  const added = [1, 5432].map((port) => ({ name: 'db', port }));
  agent.reload({ ...options, services: [web, ...added] });
  expect(listed()).toHaveLength(256);
  expect(listed().filter((each) => !each.startsWith('job'))).toEqual([
    'db 127.0.0.1:1',
    'db 127.0.0.1:5432',
    'web 127.0.0.1:80',
  ]);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/displaced .*"db" .* and 1 more$/)]]);
});

test('a request without a port says what is missing', async () => {
  const { send } = await start();
  expect(await send('PUT web', {})).toMatch(/^405 .*add the port, as in \/v1\/services\/web\/8080/);
});

test('a pause of the agent is not held against the program', async () => {
  const { listed, send } = await start();
  await send('PUT web/80', { ttlMs: 1000 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);
  await sleep(1);
  expect(listed()).toEqual(['web 127.0.0.1:80']);
  await expect.poll(listed, { timeout: 30_000 }).toEqual([]);
});

/** Tokens, certificates and limits of the HTTP API. */
import { once } from 'node:events';
import { request } from 'node:http';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { createCertificate } from '../../../test/systems/live/certificate.ts';
import { skipWithout } from '../../../test/support/required-tool.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { HearsayClient } from '../../entries/client.ts';
import { tlsFetch } from '../control/node-fetch.ts';

const agents = new Agents();
const token = (letter: string): string => letter.repeat(32);
const httpTokens = [`read:${token('r')}`, `write:${token('w')}`, `admin:${token('a')}`];

test('a token allows what its role allows', async () => {
  const { agent } = await agents.start({ name: 'a', http: '0', httpTokens });
  const status = async (authorization: string | undefined, route: string, body?: string) => {
    const [method = '', path = ''] = route.split(' ');
    const headers = authorization === undefined ? {} : { authorization };
    const response = await fetch(`${agent.url}${path}`, { method, headers, body: body ?? null });
    expect(await response.text()).not.toContain('aaaa');
    expect(response.headers.has('www-authenticate')).toBe(response.status === 401);
    return response.status;
  };
  const statuses = async (authorization?: string) => [
    await status(authorization, 'GET /v1/health/live'),
    await status(authorization, 'GET /v1/members'),
    await status(authorization, 'PATCH /v1/tags', '{"tags":{}}'),
    await status(authorization, 'GET /v1/keys'),
  ];
  expect(await statuses()).toEqual([200, 401, 401, 401]);
  expect(await statuses(`Bearer ${token('x')}`)).toEqual([401, 401, 401, 401]);
  expect(await statuses('Basic YTpi')).toEqual([401, 401, 401, 401]);
  expect(await statuses(`Bearer ${token('r')}`)).toEqual([200, 200, 403, 403]);
  expect(await statuses(`Bearer ${token('w')}`)).toEqual([200, 200, 200, 403]);
  expect(await statuses(`bearer ${token('a')}`)).toEqual([200, 200, 200, 200]);
});

test('impairments need an option, except at the control socket', async () => {
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  const remote = new HearsayClient({ url: agent.url });
  await expect(remote.impair({ loss: 0.5 })).rejects.toMatchObject({ code: 'NO_ACCESS' });
  expect(await client.impair({ loss: 0.5 })).toEqual({ loss: 0.5 });
  expect(await remote.impairments()).toEqual({ loss: 0.5 });
  const other = await agents.start({ name: 'b', http: '0', allowImpairments: true });
  const allowed = new HearsayClient({ url: other.agent.url });
  expect(await allowed.impair({ loss: 0.1 })).toEqual({ loss: 0.1 });
});

test('HTTPS with the certificate of the agent', async (context) => {
  skipWithout(context, 'openssl');
  const { cert, certFile: httpCert, keyFile: httpKey } = await createCertificate(agents.folder);
  const { agent } = await agents.start({ name: 'a', http: '0', httpCert, httpKey });
  expect(agent.url).toMatch(/^https:/);
  const client = new HearsayClient({ url: agent.url, fetch: tlsFetch(cert) });
  expect(await client.info()).toMatchObject({ name: 'a' });
  await expect(new HearsayClient({ url: agent.url }).info()).rejects.toThrow(
    withCode('NO_AGENT', 'self-signed'),
  );
  const wrong = agents.start({ name: 'b', http: '0', httpCert: httpKey, httpKey });
  await expect(wrong).rejects.toThrow(withCode('BAD_OPTION', /^httpCert: .*PEM/));
});

test('the streams of a revoked token end at once, and others go on', async () => {
  const options = { name: 'a', bind: '127.0.0.1:0', http: '0' };
  const { agent } = await agents.start({ ...options, httpTokens });
  await agent.cluster.map.set('early', 1);
  const client = new HearsayClient({ url: agent.url, token: token('r') });
  const revoked = [client.events({ data: true }), client.watch('map')];
  const kept = new HearsayClient({ url: agent.url, token: token('w') }).watch('map');
  for (const stream of [...revoked, kept]) await stream.next();
  agent.reload({ ...options, socket: agent.socket, httpTokens: httpTokens.slice(1) });
  await agent.cluster.map.set('late', 1);
  for (const stream of revoked)
    await expect(stream.next()).rejects.toThrow(withCode('NO_AGENT', 'was lost'));
  expect((await kept.next()).value).toMatchObject({ key: 'late' });
  await expect(client.info()).rejects.toMatchObject({ code: 'NO_ACCESS' });
});

test('a request is refused if its token is revoked before its body arrives', async () => {
  const options = { name: 'a', bind: '127.0.0.1:0', http: '0' };
  const { agent } = await agents.start({ ...options, httpTokens });
  const headers = { authorization: `Bearer ${token('w')}`, expect: '100-continue' };
  const call = request(`${agent.url}/v1/map/x`, { method: 'PUT', headers, agent: false });
  await once(call, 'continue');
  agent.reload({ ...options, socket: agent.socket, httpTokens: httpTokens.slice(2) });
  expect(await once(call.end('1'), 'response')).toMatchObject([{ statusCode: 401 }]);
  expect(agent.cluster.map.has('x')).toBe(false);
});

test('with tokens, the agent can have any host name', async () => {
  const { agent } = await agents.start({ name: 'a', http: '0', httpTokens });
  const headers = { host: 'agent.example', authorization: `Bearer ${token('r')}` };
  const url = `${agent.url}/v1/info`;
  expect(await tlsFetch(undefined)(url, { method: 'GET', headers })).toMatchObject({ status: 200 });
});

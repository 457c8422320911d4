import { expect, test } from 'vitest';
import { listedMember } from '../../src/agent/api/answers.ts';
import { HearsayClient } from '../../src/entries/client.ts';
import { expectSoon, webServers } from './web-servers.ts';

const start = webServers('routes-app.mjs');

test.each([
  ['express', 'fastify'],
  ['fastify', 'hono'],
  ['hono', 'express'],
])('%s reports the SIGKILL of %s, and its own leave', async (name, otherName) => {
  const { app, address, url } = await start(name);
  const other = await start(otherName, address);
  const get = async (path: string) => {
    const response = await fetch(url + path);
    return [response.status, await response.json()];
  };
  const statuses = async (query = '') => {
    const members = listedMember.array().parse((await get(`/v1/members${query}`))[1]);
    return Object.fromEntries(members.map((member) => [member.name, member.status]));
  };
  await expectSoon(statuses).toEqual({ [name]: 'alive', [otherName]: 'alive' });
  expect(await new HearsayClient({ url }).members()).toHaveLength(2);
  expect(await get('/v1/members?all=maybe')).toMatchObject([400, { code: 'BAD_OPTION' }]);
  expect((await fetch(`${url}/public/v1/members`)).status).toBe(404);
  expect((await fetch(`${url}/public/v1/health/live`, { method: 'HEAD' })).status).toBe(200);
  expect((await fetch(`${url}/public/metrics`)).status).toBe(404);
  const metrics = await fetch(`${url}/metrics`);
  expect(metrics.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  expect(await metrics.text()).toContain('\nhearsay_members{status="alive"} 2\n');

  await other.app.kill();
  await expectSoon(statuses).toEqual({ [name]: 'alive' });
  expect(await statuses('?all')).toEqual({ [name]: 'alive', [otherName]: 'dead' });
  expect(await get('/v1/health/ready')).toEqual([200, { phase: 'running' }]);

  app.child.kill('SIGTERM');
  await expectSoon(() => get('/v1/health/ready')).toEqual([503, { phase: 'stopped' }]);
  expect(await get('/v1/health/live')).toEqual([200, { phase: 'stopped' }]);
});

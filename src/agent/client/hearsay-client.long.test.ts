/** The client over HTTP. The tests of the agent use it over the control socket. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Agents } from '../../../test/agent/agents.ts';
import { HearsayClient } from './hearsay-client.ts';

const agents = new Agents();

async function start(name: string) {
  const { agent, address } = await agents.start({ name, http: '0' });
  return { address, client: new HearsayClient({ url: `${agent.url}/` }) };
}

test('state, values and events by HTTP', async () => {
  const { client } = await start('a');
  const { address: seed, client: other } = await start('b/2');
  expect(await client.join([seed])).toEqual({ members: 2 });
  await client.set('state', 'load', { cpu: 0.5 });
  await client.set('state', 'bytes', new Uint8Array([1, 2, 255]).subarray(1));
  expect(await client.get({ member: 'a' }, 'load')).toEqual({ cpu: 0.5 });
  expect(await client.get('state', 'bytes')).toEqual(new Uint8Array([2, 255]));
  await expect(client.get('state', 'none')).rejects.toMatchObject({ code: 'NO_SUCH_KEY' });
  expect((await client.member('b/2')).member.status).toBe('alive');
  const events = client.events();
  expect((await events.next()).value).toMatchObject({ type: 'snapshot', info: { name: 'a' } });
  await other.setTags({ role: 'worker' });
  expect((await events.next()).value).toMatchObject({ type: 'member-updated' });
});

test('a client learns its rights', async () => {
  const token = 'read-token-for-tests';
  const { agent } = await agents.start({ name: 'a', http: '0', httpTokens: [`read:${token}`] });
  const accessOf = async (token?: string) => new HearsayClient({ url: agent.url, token }).access();
  expect(await accessOf(token)).toEqual({ role: 'read', mayImpair: false });
  expect(await accessOf()).toMatchObject({ role: 'none' });
  await expect(accessOf('wrong')).rejects.toMatchObject({ code: 'NO_ACCESS' });
});

test('errors say what answers at the address', async () => {
  const server = createServer((_request, response) => response.end('<h1>It works!</h1>'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new HearsayClient({ url });
  await expect(client.info()).rejects.toThrow(withCode('NO_AGENT', `${url}: <h1>It works!</h1>`));
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  await expect(client.info()).rejects.toThrow(withCode('NO_AGENT', `${url}: it is not running`));
  expect(() => new HearsayClient()).toThrow(withCode('BAD_OPTION', /^url: /));
});

test('live events connect again, and end with the signal', async () => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  const { port } = new URL(agent.url!);
  const stop = new AbortController();
  const client = new HearsayClient({ url: agent.url });
  const events = client.liveEvents({ data: true, signal: stop.signal });
  const next = async () => (await events.next()).value;
  expect(await next()).toMatchObject({ type: 'snapshot', missed: 0 });
  await client.set('map', 'x', 1);
  expect(await next()).toMatchObject({ type: 'map-changed', key: 'x', value: 1 });
  await agent.cluster.leave();
  await agent.ended();
  expect(await next()).toMatchObject({ type: 'closed' });
  expect(await next()).toMatchObject({ type: 'disconnected' });
  await agents.start({ name: 'a', http: port });
  expect(await next()).toMatchObject({ type: 'snapshot', missed: null });
  const last = next();
  stop.abort();
  expect(await last).toBeUndefined();
});

test('an address from a browser works, and a wrong one is refused', async () => {
  const { url } = (await start('a')).client;
  for (const page of ['/#/overview', '?x=1', '/playground/#v1&nodes=20']) {
    expect(await new HearsayClient({ url: url + page }).info()).toMatchObject({ name: 'a' });
  }
  for (const wrong of ['127.0.0.1:21000', 'localhost:21000', 'http://', '']) {
    expect(() => new HearsayClient({ url: wrong })).toThrow(
      withCode('BAD_OPTION', /^url: .*http:\/\//),
    );
  }
});

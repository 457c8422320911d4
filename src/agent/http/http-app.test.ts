/** The HTTP address of an agent: API, pages, and requests that it refuses. */
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';

const agents = new Agents();

/** Sends a request with any `Host`, which `fetch` would not allow. */
async function get(url: string, headers: Readonly<Record<string, string>> = {}) {
  return new Promise<string>((resolve, reject) => {
    const call = request(url, { headers, agent: false }, (response) => {
      text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject);
    });
    call.on('error', reject).end();
  });
}

test('the option http serves the API, and closes with the agent', async () => {
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  const { http } = await client.info();
  expect(http).toMatch(/^http:\/\/127\.0\.0\.1:[1-9]\d*$/);
  expect(await (await fetch(`${http}/v1/members`)).json()).toMatchObject([{ name: 'a' }]);
  await client.leave();
  await agent.ended();
  await expect(fetch(`${http}/v1/info`)).rejects.toThrow('fetch failed');
  expect((await (await agents.start({ name: 'b' })).client.info()).http).toBeNull();
});

test('other websites cannot use the API', async () => {
  const { agent } = await agents.start({ name: 'a', http: '127.0.0.1:0' });
  const url = `${agent.url}/v1/tags`;
  const { host, port } = new URL(url);
  const allowed = [
    {},
    { host: `localhost:${port}` },
    { origin: `http://${host}` },
    { 'sec-fetch-site': 'same-origin' },
  ];
  for (const headers of allowed) expect(await get(url, headers)).toMatch(/^200 /);
  const refused = [
    { host: `rebound.example:${port}` },
    { origin: 'https://other.example' },
    { origin: 'http://127.0.0.1:1' },
    { origin: 'null' },
    { 'sec-fetch-site': 'cross-site' },
  ];
  for (const headers of refused) expect(await get(url, headers)).toMatch(/^403 .* not allowed/);
});

test('a wrong address is refused before the node joins', async () => {
  const refused = async (http: string) => agents.start({ name: 'a', http });
  await expect(refused('example.com:1')).rejects.toMatchObject({ code: 'BAD_OPTION' });
  await expect(refused('0.0.0.0:0')).rejects.toMatchObject({ code: 'NOT_LOOPBACK' });
  const { agent } = await agents.start({ name: 'b', http: '0' });
  const { port } = new URL(agent.url!);
  await expect(refused(port)).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  await agents.start({ name: 'a' }); // The control socket is free again.
});

test('a stream resumes by HTTP', async () => {
  const { agent, client } = await agents.start({ name: 'a', http: '0' });
  const read = async (headers: Readonly<Record<string, string>>, text: RegExp) => {
    const response = await fetch(`${agent.url}/v1/events?data`, { headers });
    let received = '';
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      received += chunk;
      if (text.test(received)) break;
    }
    return received;
  };
  const first = await read({}, /^id: .*$/m);
  expect(first).toContain('event: snapshot');
  await client.set('state', 'load', 1);
  const lastId = /^id: (.*)$/m.exec(first)![1]!;
  const second = await read({ 'last-event-id': lastId }, /^id: .*$/m);
  expect(second).not.toContain('event: snapshot');
  expect(second).toMatch(/^event: state-changed\ndata: .*"key":"load".*"value":1/m);
});

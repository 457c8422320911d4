import { expect, test } from 'vitest';
import { expectSoon, webServers } from './web-servers.ts';

const start = webServers('rate-limit-app.mjs');
const hit = async ({ url }: { url: string }) => (await fetch(url)).status;
const hits = async ({ url }: { url: string }) => (await fetch(`${url}/hits`)).json();

test('three processes share a limit, across a SIGKILL and a restart', async () => {
  const a = await start('a');
  const [b, c] = await Promise.all([start('b', a.address), start('c', a.address)]);
  for (const server of [a, b, c, c, c]) expect(await hit(server)).toBe(200);
  await expectSoon(() => Promise.all([a, b, c].map(hits))).toEqual([5, 5, 5]);
  await c.app.kill();
  expect(await hit(a)).toBe(200);
  const restarted = await start('c', a.address);
  await expectSoon(() => Promise.all([b, restarted].map(hits))).toEqual([6, 6]);
  expect(await Promise.all([a, b, restarted].map(hit))).toEqual([429, 429, 429]);
  await expectSoon(() => hits(a)).toBe(9);
  expect(a.app.lines.slice(1), 'complaints of express-rate-limit').toEqual([]);
});

test('of 1,000 requests at once at four processes, an exact limit of 5 allows 5', async () => {
  const a = await start('a');
  const servers = [
    a,
    ...(await Promise.all(['b', 'c', 'd'].map((name) => start(name, a.address)))),
  ];
  const stores = async ({ url }: { url: string }) => (await fetch(`${url}/stores`)).json();
  await expectSoon(() => Promise.all(servers.map(stores))).toEqual([4, 4, 4, 4]);
  const burst = Array.from({ length: 1000 }, (_, i) =>
    hit({ url: `${servers[i % 4]!.url}/exact` }),
  );
  const statuses = await Promise.all(burst);
  expect([200, 429].map((status) => statuses.filter((each) => each === status).length)).toEqual([
    5, 995,
  ]);
});

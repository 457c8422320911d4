/** Services of agents, with real servers, commands and Prometheus. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startPrometheus } from '../support/prometheus.ts';
import { Program } from '../support/program.ts';
import { skipWithout } from '../support/required-tool.ts';
import { withCode } from '../support/with-code.ts';
import { Agents } from './agents.ts';

const agents = new Agents();
const program = new Program();
const PATIENT = { timeout: 60_000 };

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  const close = () => server.close().closeAllConnections();
  onTestFinished(close);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, close, address: `127.0.0.1:${port}` };
}

test('checks by HTTP, TCP and command pass, fail, hang and flood', async () => {
  const { address, close } = await serve(({ url }, response) => {
    if (url !== '/hang') response.writeHead(Number(url!.slice(1))).write('a body without an end');
  });
  vi.stubEnv('DB_PASSWORD', 'open sesame');
  onTestFinished(() => void vi.unstubAllEnvs());
  const cases = [
    [{ http: `http://${address}/200` }, 'passes'],
    [{ tcp: address }, 'passes'],
    [{ command: 'true' }, 'passes'],
    [{ http: `http://${address}/503` }, '503'],
    [{ http: `http://${address}/hang` }, '2000 ms'],
    [{ command: 'echo full >&2; exit 3' }, '3: full'],
    [{ command: 'echo connecting; sleep 100' }, '2 s: connecting'],
    [{ command: 'sleep 100 & exit 0' }, 'passes'],
    [{ command: 'sleep 100 & echo down; exit 1' }, '1: down'],
    [{ command: 'echo password=abc host=db; exit 1' }, '1: password=[hidden] host=db'],
    [{ command: 'printf token=%0500d 1; exit 1' }, '1: token=[hidden]'],
    [{ command: 'echo $DB_PASSWORD is wrong; exit 1' }, '1: [hidden] is wrong'],
    [{ http: `https://${address}/200` }, 'http://'],
    [{ command: 'echo CRITICAL; exit 2' }, '2: CRITICAL'],
    [{ command: 'yes >&2' }, '1048576 bytes'],
    [{ command: 'yes' }, '1048576 bytes'],
  ] as const;
  const services = cases.map(([check], i) => ({
    name: 'web',
    port: i + 1,
    check,
    intervalMs: 500,
  }));
  const a = await agents.start({ name: 'a', services });
  const b = await agents.start({ name: 'b', seeds: [a.address] });
  const results = async () => (await b.client.services()).map(({ why }) => why ?? 'passes');
  await expect.poll(results, PATIENT).toEqual(cases.map(([, why]) => expect.stringContaining(why)));
  close();
  await expect
    .poll(() => b.agent.cluster.services.list('web'), PATIENT)
    .toMatchObject([{ port: 3 }, { port: 8 }]);
});

test('an HTTP check names itself, and lets the server finish its answer', async () => {
  const requests: unknown[] = [];
  const { address } = await serve(({ headers }, response) => {
    response.on('close', () => requests.push([headers['user-agent'], response.writableEnded]));
    response.write('the start');
    setTimeout(() => response.end(Buffer.alloc(2 ** 21)), 200);
  });
  const check = { http: `http://${address}/` };
  await agents.start({ name: 'a', services: [{ name: 'web', port: 1, check, timeoutMs: 60_000 }] });
  await expect.poll(() => requests.length, PATIENT).toBeGreaterThan(0);
  expect(requests[0]).toEqual(['hearsay-health-check', true]);
});

test('an agent runs a command for each instance that fails on another member', async () => {
  const file = join(agents.folder, 'failed');
  const on = { 'service-failed': `echo $HEARSAY_EVENT_SERVICE $HEARSAY_MEMBER >> ${file}` };
  const { address } = await agents.start({ name: 'a', on });
  const services = [1, 2, 3, 4, 5, 6].map((port) => ({
    name: 'web',
    port,
    check: { command: `exit ${port % 2}` },
  }));
  await agents.start({ name: 'b', seeds: [address], services });
  await expect.poll(() => readFileSync(file, 'utf8'), PATIENT).toBe('web b\n'.repeat(3));
});

test('a reload keeps unchanged services, and a wrong one changes nothing', async () => {
  const kept = { name: 'web', port: 1, check: { command: 'true' } };
  const { agent } = await agents.start({ name: 'a', services: [kept, { name: 'web', port: 2 }] });
  const ports = () => agent.cluster.services.list('web').map(({ port }) => port);
  await expect.poll(ports, PATIENT).toEqual([1, 2]);
  const reload = (port: number) =>
    agent.reload({
      name: 'a',
      services: [
        { ...kept, weight: 2 },
        { name: 'web', port },
      ],
    });
  expect(() => reload(70_000)).toThrow(withCode('BAD_OPTION', 'port'));
  expect(ports()).toEqual([1, 2]);
  expect(reload(3).applied).toEqual(['services']);
  expect(ports()).toEqual([1, 3]);
  expect(agent.cluster.services.list('web')[0]!.weight).toBe(2);
});

test('the commands show the services of a config file as text, and aggregates', async () => {
  const file = join(program.folder, 'agent.yaml');
  writeFileSync(
    file,
    `services:
  - { name: web, port: 80, tags: { version: 1.10 }, weight: 2 }
  - name: db
    port: 5432
    intervalMs: 1s
    check:
      command: printf '\\033[2Jdown' >&2; false`,
  );
  await program.agent('a', ['--config', file]);
  await expect.poll(() => program.run(['services']).out, PATIENT).toContain('down');
  expect(program.run(['services']).out).toMatchInlineSnapshot(`
    "service  health   address         member  weight  load  tags
    db       FAILING  127.0.0.1:5432  a       1       0     -
      exit code 1: \\u{1b}[2Jdown
    web      healthy  127.0.0.1:80    a       2       0     version=1.10
    "
  `);
  expect(['web', 'db', 'x'].map((name) => program.run(['services', name]).code)).toEqual([0, 1, 1]);
  expect(program.run(['services', '--tag', 'version=1.10']).out).toMatch(/tags\nweb.*\n$/);
  program.run(['set', 'load', '0.5']);
  expect(program.run(['aggregate', 'load']).out).toMatchInlineSnapshot(`
    "count    1
    sum      0.5
    min      0.5
    max      0.5
    mean     0.5
    "
  `);
});

test('Prometheus scrapes an instance while it is healthy', async (context) => {
  skipWithout(context, 'prometheus');
  const { port } = await serve((_, response) => response.end('jobs 1\n'));
  const credentials = 'f'.repeat(32);
  const { agent } = await agents.start({
    name: 'a',
    http: '0',
    httpTokens: [`read:${credentials}`],
  });
  let isUp = true;
  const tags = { 'app.io/版本': '2' };
  agent.cluster.services.offer('web', { port, tags, intervalMs: 100, check: () => isUp });
  agent.cluster.services.offer('other', { port });
  const source = {
    url: `${agent.url}/v1/prometheus/targets?service=web`,
    refresh_interval: '1s',
    authorization: { credentials },
  };
  const job = { job_name: 'web', scrape_interval: '1s', http_sd_configs: [source] };
  const api = await startPrometheus(agents.folder, { scrape_configs: [job] });
  const targets = async () => (await fetch(`${api}/targets`)).json();
  const discoveredLabels = { __meta_hearsay_member: 'a', __meta_hearsay_tag_app_io___: '2' };
  await expect
    .poll(targets, PATIENT)
    .toMatchObject({ data: { activeTargets: [{ health: 'up', discoveredLabels }] } });
  isUp = false;
  await expect.poll(targets, PATIENT).toMatchObject({ data: { activeTargets: [] } });
});

test.each([
  ['port: 70000', ':4:11: services.1.port: expected a number'],
  ['prot: 81', ':4:5: services.1: unknown option `prot`'],
  ['port: 80', ':3:5: services.1: this node already offers it on port 80'],
])('a config file with `%s` is refused at its line', (line, error) => {
  const file = join(program.folder, 'wrong.yaml');
  writeFileSync(file, `services:\n  - { name: web, port: 80 }\n  - name: web\n    ${line}\n`);
  expect(
    program.run(['agent', '--name', 'a', '--bind', '127.0.0.1:0', '--config', file]).error,
  ).toContain(error);
});

test('a failing check is a metric, and a warning of a process without a logger', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const { agent } = await agents.start({ name: 'a', http: '0', logger: undefined });
  agent.cluster.services.offer('w"eb', { port: 1, check: () => false });
  const text = await (await fetch(`${agent.url}/metrics`)).text();
  expect(text).toContain('hearsay_service_instances{service="w\\"eb",health="failing"} 1');
  expect(warn.mock.calls.map(([warning]) => warning)).toContainEqual(
    expect.stringContaining('on port 1 fails'),
  );
});

test('routes filter by tag, keep similar tags apart, and omit no failing service', async () => {
  const a = await agents.start({ name: 'a', http: '0' });
  const b = await agents.start({ name: 'b', seeds: [a.address] });
  const get = async (path: string) => (await fetch(a.agent.url + path)).text();
  const { services } = a.agent.cluster;
  for (let i = 0; i < 256; i++) b.agent.cluster.services.offer(`s${i}`, { port: 1 });
  services.offer('z', { port: 1, check: () => false });
  services.offer('z', { port: 2, tags: { 'a-b': '1', 'a.b': '2' } });
  services.offer('z', { port: 3 });
  await expect.poll(() => services.all().length, PATIENT).toBe(259);
  expect(await get('/metrics')).toContain('{service="z",health="failing"} 1');
  expect(JSON.parse(await get('/v1/services/z?tag=a-b=1'))).toMatchObject([{ port: 2 }]);
  expect(await get('/v1/prometheus/targets?service=z')).toMatch(/a_b":"1".*a_b_":"2"/);
});

/** What DNS clients see of the services of real agents. */
import { once } from 'node:events';
import type { RecordType } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { startDnsAgent } from '../../../test/agent/dns-agent.ts';
import { connectTcp, framed, queryFor } from '../../../test/agent/dns-client.ts';
import { SILENT } from '../../core/logger.ts';
import type { AgentOptions } from '../options/agent-options.ts';

const agents = new Agents();
const WEB = 'web.service.hearsay';

const start = async (options?: Partial<AgentOptions>) => startDnsAgent(agents, options);

test('it lists the healthy instances of other members as A, AAAA and SRV records', async () => {
  const { address, resolver, server } = await start();
  const { services } = (await agents.start({ name: 'b', seeds: [address] })).agent.cluster;
  services.offer('web', { port: 80, weight: 4 });
  services.offer('web', { port: 81 });
  services.offer('web', { port: 82, host: '2001:DB8:0::1', weight: 0.000_01 });
  services.offer('web', { port: 83, host: 'web.example.com', weight: 2 });
  services.offer('web', { port: 84, host: '10.0.0.4', weight: 0 });
  services.offer('web', { port: 85, host: '10.0.0.5', check: () => false });
  services.offer('web', { port: 86, host: 'empty..label' });
  services.offer('web', { port: 0 });
  const v6 = '20010db8000000000000000000000001.addr.hearsay';

  const srv = async (name: string) =>
    (await resolver.resolveSrv(name)).map((each) => `${each.port} ${each.name} ${each.weight}`);
  await expect
    .poll(async () => (await srv(WEB)).sort())
    .toEqual([
      '80 7f000001.addr.hearsay 65535',
      '81 7f000001.addr.hearsay 16384',
      `82 ${v6} 1`,
      '83 web.example.com 32768',
    ]);
  expect(await srv('_web._tcp.service.hearsay')).toHaveLength(4);
  expect(await resolver.resolve4(WEB, { ttl: true })).toEqual([{ address: '127.0.0.1', ttl: 0 }]);
  expect(await resolver.resolve6(WEB)).toEqual(['2001:db8::1']);
  expect(await resolver.resolve6(v6)).toEqual(['2001:db8::1']);
  expect(server).toMatch(/^127\.0\.0\.1:/);
});

describe('with a healthy and a failing service', () => {
  const shared = new Agents(afterAll);
  let agent: Awaited<ReturnType<typeof startDnsAgent>>;

  beforeAll(async () => {
    agent = await startDnsAgent(shared);
    agent.services.offer('web', { port: 80 });
    agent.services.offer('sick', { port: 80, host: '10.0.0.5', check: () => false });
  });

  test.for([
    ['WeB.SERVICE.hearsay', 'A', 'NOERROR', 1],
    ['7F000001.addr.hearsay', 'A', 'NOERROR', 1],
    [WEB, 'AAAA', 'NOERROR', 0],
    [WEB, 'TXT', 'NOERROR', 0],
    ['service.hearsay', 'A', 'NOERROR', 0],
    ['hearsay', 'SOA', 'NOERROR', 1],
    ['_web._tcp.hearsay', 'SRV', 'NOERROR', 1],
    ['_tcp.hearsay', 'A', 'NOERROR', 0],
    [WEB, 'ANY' as RecordType, 'NOERROR', 1],
    ['db.service.hearsay', 'A', 'NXDOMAIN', 0],
    ['x.web.service.hearsay', 'A', 'NXDOMAIN', 0],
    ['sick.service.hearsay', 'A', 'NXDOMAIN', 0],
    ['0a000005.addr.hearsay', 'A', 'NXDOMAIN', 0],
    ['0a000009.addr.hearsay', 'A', 'NXDOMAIN', 0],
    ['example.com', 'A', 'REFUSED', 0],
    ['web.service.nothearsay', 'A', 'REFUSED', 0],
    ['hearsay', 'AXFR', 'REFUSED', 0],
  ] as const)('%s %s gives %s', async ([name, type, rcode, count]) => {
    const response = await agent.ask(name, type);
    expect(response).toMatchObject({ id: 7, rcode, flag_ra: false, questions: [{ name, type }] });
    expect(response.answers!.map((each) => each.name)).toEqual(Array(count).fill(name));
    const soa = { name: 'hearsay', type: 'SOA', ttl: 0, data: { minimum: 0 } };
    expect(response.authorities).toMatchObject(count === 0 && rcode !== 'REFUSED' ? [soa] : []);
  });
});

test('an address target exists only while it has an instance', async () => {
  const { ask, services } = await start();
  const rcode = async () => (await ask('0a000001.addr.hearsay')).rcode;
  expect(await rcode()).toBe('NXDOMAIN');
  const offer = services.offer('web', { port: 80, host: '10.0.0.1' });
  expect(await rcode()).toBe('NOERROR');
  offer.withdraw();
  expect(await rcode()).toBe('NXDOMAIN');
});

test('a domain replaces the default', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { ask, services } = await start({ serveDnsDomain: 'Consul.', logger: { ...SILENT, warn } });
  services.offer('web', { port: 80 });
  const { additionals } = await ask('web.service.consul', 'SRV');
  expect(additionals).toMatchObject([{ name: '7f000001.addr.consul', data: '127.0.0.1' }]);
  for (const name of ['example.com', WEB, WEB]) expect((await ask(name)).rcode).toBe('REFUSED');
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/domain hearsay, .* serves consul/)]]);
});

test('a name that is not a label is absent, with one warning', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { ask, services } = await start({ logger: { ...SILENT, warn } });
  for (const port of [80, 81]) {
    services.offer('Search', { port, host: '10.0.0.9' });
    expect((await ask('Search.service.hearsay')).rcode).toBe('NXDOMAIN');
  }
  services.serve('text.summarize', () => 1);
  expect((await ask('0a000009.addr.hearsay')).rcode).toBe('NXDOMAIN');
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"Search" is not in DNS')]]);
});

test('100 instances arrive over TCP, and as many as fit over UDP', async () => {
  const { ask, resolver, services } = await start();
  for (let i = 0; i < 100; i++) services.offer('web', { port: 80, host: `10.0.0.${i}` });
  expect(new Set(await resolver.resolve4(WEB)).size).toBe(100);
  expect(await resolver.resolveSrv(WEB)).toHaveLength(100);

  const plain = await ask(WEB, 'SRV');
  expect(plain).toMatchObject({ flag_tc: true, answers: { length: 7 }, additionals: [] });
  expect(plain.bytes).toBeLessThanOrEqual(512);
  const large = await ask('_web._tcp.service.hearsay', 'SRV', 8192);
  expect(large).toMatchObject({ flag_tc: false, answers: { length: 100 } });
  expect(large.bytes).toBeLessThanOrEqual(8192);
  const lists: string[][] = [];
  for (let i = 0; i < 40; i++)
    lists.push((await ask(WEB)).answers!.map((each) => JSON.stringify(each)));
  expect(new Set(lists.map(([first]) => first)).size).toBeGreaterThan(5);
  // A proxy would keep replacing its servers if the subset changed.
  expect(new Set(lists.flat()).size).toBe(lists[0]!.length);
});

test('a client that never retries a truncated answer over TCP causes one warning', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { ask, resolver, services } = await start({ logger: { ...SILENT, warn } });
  for (let i = 0; i < 100; i++) services.offer('web', { port: 80, host: `10.0.0.${i}` });
  for (let i = 0; i < 20; i++) await resolver.resolveSrv(WEB);
  expect(warn).not.toHaveBeenCalled();
  for (let i = 0; i < 30; i++) await ask(WEB, 'SRV');
  expect(warn.mock.calls).toEqual([[expect.stringContaining('tcp@')]]);
});

test('retries on one open connection, as nginx makes them, cause no warning', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { ask, server, services } = await start({ logger: { ...SILENT, warn } });
  for (let i = 0; i < 24; i++) services.offer('web', { port: 80, host: `10.0.0.${i}` });
  const socket = await connectTcp(server);
  for (let i = 0; i < 20; i++) {
    await ask(WEB, 'SRV');
    socket.write(framed(queryFor(WEB, 'SRV')));
    await once(socket, 'data');
  }
  socket.destroy();
  expect(warn).not.toHaveBeenCalled();
});

test('Prometheus gets no target for an instance without a server', async () => {
  const { agent, services } = await start();
  services.serve('summarize', () => 1);
  services.offer('web', { port: 80 });
  const response = await fetch(`${agent.url}/v1/prometheus/targets?all`);
  expect(await response.json()).toMatchObject([{ targets: ['127.0.0.1:80'] }]);
});

test.for([
  [{ serveDns: 'example.com:53' }, /^serveDns: expected a port such as 8600/],
  [{ serveDnsDomain: 'a..b' }, /^serveDnsDomain: expected a domain/],
  [{ serveDns: undefined, serveDnsDomain: 'consul' }, /^serveDnsDomain: has no effect/],
] as const)('it refuses %j', async ([options, message]) => {
  await expect(start(options)).rejects.toThrow(message);
});

test('a taken port stops the start, and frees the control socket', async () => {
  const { server } = await start();
  await expect(start({ name: 'b', serveDns: server })).rejects.toThrow(/^serveDns: .* is using it/);
  await start({ name: 'b' });
});

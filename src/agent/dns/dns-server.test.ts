/** What DNS clients see of the services of real agents. */
import type { RecordType } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { startDnsAgent } from '../../../test/agent/dns-agent.ts';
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
  const named = services.offer('web', { port: 83, host: 'web.example.com', weight: 2 });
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
  named.withdraw();
  await expect
    .poll(async () => resolver.resolve4(WEB, { ttl: true }))
    .toEqual([{ address: '127.0.0.1', ttl: 0 }]);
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
    for (const name of ['user_api', 'Search', 'text.index', 'mixed'])
      agent.services.offer(name, { port: 80 });
    agent.services.offer('mixed', { port: 81, host: 'web.example.com' });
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
    ['user_api.service.hearsay', 'A', 'NOERROR', 1],
    ['_user_api._tcp.service.hearsay', 'SRV', 'NOERROR', 1],
    ['Search.service.hearsay', 'A', 'SERVFAIL', 0],
    ['text.index.service.hearsay', 'A', 'SERVFAIL', 0],
    ['_text.index._tcp.service.hearsay', 'SRV', 'SERVFAIL', 0],
    ['mixed.service.hearsay', 'A', 'SERVFAIL', 0],
    ['mixed.service.hearsay', 'AAAA', 'SERVFAIL', 0],
    ['mixed.service.hearsay', 'SRV', 'NOERROR', 2],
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
    expect(response.authorities).toMatchObject(
      count === 0 && /NOERROR|NXDOMAIN/.test(rcode) ? [soa] : [],
    );
  });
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

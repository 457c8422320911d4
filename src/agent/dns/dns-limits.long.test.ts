import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { startDnsAgent } from '../../../test/agent/dns-agent.ts';
import { connectTcp, framed, queryFor } from '../../../test/agent/dns-client.ts';
import { SILENT } from '../../core/logger.ts';
import type { AgentOptions } from '../options/agent-options.ts';

const agents = new Agents();
const WEB = 'web.service.hearsay';

const start = async (options?: Partial<AgentOptions>) => startDnsAgent(agents, options);

test('an address target exists only while it has an instance', async () => {
  const { ask, services } = await start();
  const rcode = async () => (await ask('0a000001.addr.hearsay')).rcode;
  expect(await rcode()).toBe('NXDOMAIN');
  const offer = services.offer('web', { port: 80, host: '10.0.0.1' });
  expect(await rcode()).toBe('NOERROR');
  offer.withdraw();
  expect(await rcode()).toBe('NXDOMAIN');
});

test('a name that is not a label fails, with one warning', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { ask, services } = await start({ logger: { ...SILENT, warn } });
  for (const port of [80, 81]) {
    services.offer('Search', { port, host: '10.0.0.9' });
    expect((await ask('Search.service.hearsay')).rcode).toBe('SERVFAIL');
  }
  services.serve('text.summarize', () => 1);
  expect((await ask('0a000009.addr.hearsay')).rcode).toBe('NXDOMAIN');
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"Search" is not in DNS')]]);
});

test('a host name fails queries for addresses, with one warning', async () => {
  const warn = vi.fn<(text: string) => void>();
  const { ask, services } = await start({ logger: { ...SILENT, warn } });
  services.offer('web', { port: 80, host: 'web.example.com' });
  for (const type of ['A', 'AAAA'] as const) expect((await ask(WEB, type)).rcode).toBe('SERVFAIL');
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/service web, .* host name/)]]);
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

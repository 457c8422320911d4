import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { startDnsAgent } from '../../../test/agent/dns-agent.ts';
import { askUdp, queryFor } from '../../../test/agent/dns-client.ts';
import { silentAddress } from '../../../test/support/silent-address.ts';
import { ControlClient } from '../control/control-client.ts';
import type { AgentOptions } from '../options/agent-options.ts';

const agents = new Agents();
const WEB = 'web.service.hearsay';

const start = async (options?: Partial<AgentOptions>) => startDnsAgent(agents, options);

test("an agent that hasn't joined says that it doesn't know", async () => {
  const client = new ControlClient(agents.socketOf('a'));
  const starting = start({ seeds: [await silentAddress()], retry: true }).catch(() => {});
  await expect.poll(async () => (await client.info()).dns).toBeTruthy();
  const { dns, http } = await client.info();
  expect((await askUdp(dns!.address, queryFor(WEB, 'A'))).rcode).toBe('SERVFAIL');
  const response = await fetch(`${http}/v1/prometheus/targets`);
  expect([response.status, await response.text()]).toEqual([503, expect.stringMatching(/joined/)]);
  await client.leave();
  await starting;
});

test("an agent that started without its seeds says that it doesn't know", async () => {
  const { ask } = await start({ seeds: [await silentAddress()], startAloneAfterMs: 100 });
  expect((await ask(WEB)).rcode).toBe('SERVFAIL');
});

test("a seed that finds none of the members it remembers says that it doesn't know", async () => {
  const dataDir = join(agents.folder, 'remembers');
  const first = await start({ dataDir });
  const other = await agents.start({ name: 'b', seeds: [first.address] });
  await other.client.impair({ cut: ['127.0.0.1'] });
  await first.agent.cluster.leave();
  await first.agent.ended();
  const { ask } = await start({ dataDir, joinTimeoutMs: 500 });
  expect((await ask(WEB)).rcode).toBe('SERVFAIL');
  await other.client.impair({});
  await expect.poll(async () => (await ask(WEB)).rcode, { timeout: 90_000 }).toBe('NXDOMAIN');
});

test('an agent that starts alone gives no answer until it has met a member', async () => {
  const { address, ask, services } = await start({ tuning: { reconnectIntervalMs: 600_000 } });
  const rcodes = async () => [(await ask(WEB)).rcode, (await ask('none.service.hearsay')).rcode];
  services.offer('web', { port: 80 });
  expect(await rcodes()).toEqual(['SERVFAIL', 'SERVFAIL']);
  await agents.start({ name: 'b', seeds: [address] });
  await expect.poll(rcodes).toEqual(['NOERROR', 'NXDOMAIN']);
});

test('a cut-off agent serves only what it knows, until the others are back', async () => {
  const tuning = { probeIntervalMs: 100, probeTimeoutMs: 50 };
  const { address, agent, ask, client, services } = await start({ tuning });
  const other = await agents.start({ name: 'b', seeds: [address], tuning });
  other.agent.cluster.services.offer('web', { port: 80 });
  services.offer('own', { port: 80 });
  const outcome = async (service: string) => {
    const { status } = await fetch(`${agent.url}/v1/prometheus/targets?service=${service}`);
    return `${(await ask(`${service}.service.hearsay`)).rcode} ${status}`;
  };
  await expect.poll(async () => outcome('web')).toBe('NOERROR 200');
  expect(await outcome('none')).toBe('NXDOMAIN 200');

  await client.impair({ cut: [other.address] });
  await expect.poll(async () => outcome('web'), { timeout: 60_000 }).toBe('SERVFAIL 503');
  expect(await outcome('own')).toBe('NOERROR 200');
  services.offer('web', { port: 81 });
  expect(await outcome('web')).toBe('SERVFAIL 503');

  await client.impair({});
  await expect.poll(async () => outcome('web'), { timeout: 60_000 }).toBe('NOERROR 200');
  expect(await outcome('none')).toBe('NXDOMAIN 200');
});

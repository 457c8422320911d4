import { Resolver } from 'node:dns/promises';
import type { RecordType } from 'dns-packet';
import { vi } from 'vitest';
import type { AgentOptions } from '../../src/agent/options/agent-options.ts';
import { liveClusterOf } from '../../src/live/live-cluster.ts';
import type { Agents } from './agents.ts';
import { askUdp, queryFor } from './dns-client.ts';

/** The minimum. An agent that starts alone gives no answers for twice this time. */
const RECONNECT_MS = 100;

/** Starts an agent that serves DNS. With the default tuning, it resolves once it gives answers. */
export async function startDnsAgent(agents: Agents, options: Partial<AgentOptions> = {}) {
  const tuning = { reconnectIntervalMs: RECONNECT_MS, ...options.tuning };
  const started = await agents.start({ name: 'a', serveDns: '0', http: '0', ...options, tuning });
  const node = liveClusterOf('test', started.agent.cluster);
  if (tuning.reconnectIntervalMs === RECONNECT_MS)
    await vi.waitUntil(() => !node.isViewPartial, { timeout: 10_000, interval: 10 });
  const server = started.agent.info().dns!.address;
  const resolver = new Resolver();
  resolver.setServers([server]);
  const ask = async (name: string, type: RecordType = 'A', udpPayloadSize?: number) =>
    askUdp(server, queryFor(name, type, udpPayloadSize));
  return { ...started, services: started.agent.cluster.services, server, resolver, ask };
}

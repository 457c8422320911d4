/** A process with many agents for `live-scale.ts`. It answers each command with a report. */
import { join } from 'node:path';
import { Agent } from '../../src/agent/agent.ts';
import { cpuMs } from '../support/cpu-load.ts';

/** Starts these agents at once. Without names, it only asks for a report. */
export interface AgentsCommand {
  readonly names: readonly string[];
  readonly seeds: readonly string[];
}

/** Counts are sums over the agents, since the start of the process. */
export type AgentsReport = ReturnType<typeof report>;

const [folder = '', secret] = process.argv.slice(2);
const agents: Agent[] = [];
const counts = { suspicions: 0, deaths: 0, viewChanges: 0 };

// Each control socket listens for the exit.
process.setMaxListeners(0);
process.on('disconnect', () => process.exit());
process.on('message', ({ names, seeds }: AgentsCommand) => {
  void Promise.all(names.map((name) => start(name, seeds))).then(() => process.send?.(report()));
});

async function start(name: string, seeds: readonly string[]): Promise<void> {
  const socket = join(folder, `${name}.sock`);
  // Without `retry`, a run that takes more than 10 s would have no result.
  const agent = await Agent.open({ name, secret, seeds, socket, retry: true, bind: '127.0.0.1:0' });
  const { cluster } = agent;
  cluster.on('member-suspected', () => counts.suspicions++);
  cluster.on('member-failed', () => counts.deaths++);
  for (const change of ['joined', 'rejoined', 'failed', 'left', 'evicted'] as const) {
    cluster.on(`member-${change}`, () => counts.viewChanges++);
  }
  await cluster.join({ signal: AbortSignal.timeout(300_000) });
  agents.push(agent);
}

function report() {
  const hosts = agents.map(({ cluster }) => cluster.counters().host!);
  return {
    ...counts,
    seed: agents[0]?.cluster.self.address,
    viewSizes: agents.map(({ cluster }) => cluster.members.size),
    bytes: hosts.reduce((sum, host) => sum + host.packetBytesOut + host.streamBytesOut, 0),
    cpuMs: cpuMs(),
    rssBytes: process.memoryUsage.rss(),
  };
}

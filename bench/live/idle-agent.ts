import { AgentProcess } from '../support/agent-process.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { LiveAgents, pause } from '../support/live-agents.ts';

const LIMIT_MB = 80;
const CPU_PERCENT = 1;

/** Cost of `hearsay agent` in a cluster with nine other members. */
export async function* idleAgent({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const others = new LiveAgents();
  const { address } = await others.open([]);
  for (let i = 0; i < 8; i++) await others.open([address]);
  const agent = await AgentProcess.start(['--name', 'idle', '--join', address]);
  try {
    const idleSeconds = quick ? 5 : 30;
    await pause(10_000); // Until the costs of the start are over.
    const [cpuMs, begun] = [agent.cpuMs, performance.now()];
    await pause(idleSeconds * 1000);
    const share = (100 * (agent.cpuMs - cpuMs)) / (performance.now() - begun);
    const { rssBytes, members } = await agent.client.info();
    const megabytes = rssBytes / 2 ** 20;
    yield {
      what: `memory (RSS) of an idle agent process with its control socket`,
      on: `${members} members, after ${idleSeconds} s`,
      measured: `${megabytes.toFixed(1)} MB`,
      target: `< ${LIMIT_MB} MB`,
      met: megabytes < LIMIT_MB && members === 10,
    };
    yield {
      what: `CPU time of an idle agent process`,
      on: `${members} members, ${idleSeconds} s`,
      measured: Number.isNaN(share) ? 'not known here' : `${share.toFixed(2)} % of a core`,
      target: `≤ ${CPU_PERCENT} %`,
      met: Number.isNaN(share) ? undefined : share <= CPU_PERCENT,
    };
  } finally {
    agent.stop();
    await others.close();
  }
}

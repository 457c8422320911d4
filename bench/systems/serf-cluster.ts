import { setTimeout as sleep } from 'node:timers/promises';
import { startProcess, until, type RealProgram } from '../../test/systems/live/program-process.ts';
import { printedLine } from './printed-line.ts';
import { programVersion, type RealCluster, type Sample } from './real-cluster.ts';
import { requestJoin } from './serf-rpc.ts';

const NODES = 100;
/** Below the ports that the kernel gives to connections, so that each can be bound again. */
const PORT = 21_000;
const RPC_PORT = 22_000;
/** Any 16 bytes. The simulator also counts traffic as with encryption. */
const KEY = Buffer.alloc(16, 'hearsay').toString('base64');

/** Agents of Serf. Each prints a line when a member joins or fails. */
export class SerfCluster implements RealCluster {
  readonly version = programVersion('serf', ['version'], /(\S+)/);
  readonly #agents: RealProgram[] = [];
  #crashed = 0;

  static async start(): Promise<SerfCluster> {
    const cluster = new SerfCluster();
    for (let i = 0; i < NODES; i++) {
      await cluster.#startAgent(i);
      if (i > 0) await requestJoin(RPC_PORT + i, `127.0.0.1:${PORT}`);
    }
    const knowsAll = (agent: RealProgram): boolean =>
      agent.output().split('EventMemberJoin').length > NODES;
    await until('all agents know each other', () => cluster.#agents.every(knowsAll), 600);
    return cluster;
  }

  async crash(): Promise<Sample> {
    this.#crashed = Math.floor(Math.random() * NODES);
    const isKnown = this.#waitFor(`EventMemberFailed: ${nameOf(this.#crashed)} `);
    const startMs = performance.now();
    this.#agents[this.#crashed]!.child.kill('SIGKILL');
    await isKnown;
    return { crash: performance.now() - startMs };
  }

  /** The agent that has crashed starts again, and joins through the first one that runs. */
  async join(): Promise<Sample> {
    await this.#startAgent(this.#crashed);
    const isKnown = this.#waitFor(`EventMemberJoin: ${nameOf(this.#crashed)} `);
    const startMs = performance.now();
    const seed = this.#crashed === 0 ? 1 : 0;
    await requestJoin(RPC_PORT + this.#crashed, `127.0.0.1:${PORT + seed}`);
    await isKnown;
    return { join: performance.now() - startMs };
  }

  /** Serf can print what it has sent in the last minute, in steps of 10 s. */
  async idle(): Promise<Sample> {
    await sleep(75_000);
    const before = this.#agents.map((agent) => agent.output().length);
    for (const { child } of this.#agents) child.kill('SIGUSR1');
    await sleep(3000);
    const rates = this.#agents.map((agent, i) => bytesPerSecond(agent.output().slice(before[i])));
    return { idle: rates.reduce((a, b) => a + b, 0) / NODES };
  }

  async stop(): Promise<void> {
    await Promise.all(this.#agents.map(async (agent) => agent.kill()));
  }

  async #startAgent(i: number): Promise<void> {
    const [bind, rpc] = [`127.0.0.1:${PORT + i}`, `127.0.0.1:${RPC_PORT + i}`];
    const args = [
      'agent',
      `-node=${nameOf(i)}`,
      `-bind=${bind}`,
      `-rpc-addr=${rpc}`,
      `-encrypt=${KEY}`,
    ];
    const agent = startProcess('serf', args);
    this.#agents[i] = agent;
    await until(`${nameOf(i)} runs`, () => agent.output().includes('stream in as it occurs'));
  }

  /** Resolves when all agents but the crashed one have printed a further line with this text. */
  async #waitFor(text: string): Promise<void> {
    const others = this.#agents.filter((_, i) => i !== this.#crashed);
    await Promise.all(others.map(async ({ child }) => printedLine(child, text)));
  }
}

/** The model counts names of 16 characters. */
function nameOf(agent: number): string {
  return `serf-agent-${String(agent).padStart(5, '0')}`;
}

/** Mean over all complete steps of the telemetry. */
function bytesPerSecond(telemetry: string): number {
  const steps = new Set(telemetry.match(/^\[[^\]]*\]/gm));
  const sums = telemetry.matchAll(/memberlist\.(?:udp|tcp)\.sent'.* Sum: ([\d.]+)/g);
  let bytes = 0;
  for (const [, sum] of sums) bytes += Number(sum);
  return bytes / steps.size / 10;
}

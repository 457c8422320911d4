/** Simulated agents that all serve one skill, a call at a time, and call it at random times. */
import { Declined } from '../../src/entries/hearsay.ts';
import { World, type Cluster, type Io } from '../../src/entries/testing.ts';

/** Calls take 10 ms to 10 s, evenly spread on a logarithmic scale. */
const MEAN_CALL_MS = (10_000 - 10) / Math.log(1000);
const SKILL = 'think';

export interface Call {
  readonly atMs: number;
  readonly ms: number;
  startMs?: number;
  /** Name of the agent that ran it. */
  agent?: string;
  /** `ok`, or the code of its error. */
  outcome?: string;
}

export class AgentNetwork {
  readonly world: World;
  readonly calls: Call[] = [];
  readonly clusters = new Map<string, Cluster>();
  /** Agents whose handler throws immediately. */
  readonly broken = new Set<string>();
  /** Agents whose handler declines every call. */
  readonly declining = new Set<string>();
  readonly #size: number;
  #gapMs: number | undefined;

  constructor(size: number, seed: number) {
    this.#size = size;
    this.world = new World({ seed });
    for (let i = 0; i < size; i++) this.world.start(`a${i}`, (io) => this.#runAgent(io, i));
  }

  /** Runs until every agent lists every instance. */
  async discover(): Promise<void> {
    for (let i = 0; i < this.#size; i++) {
      const isComplete = (): boolean =>
        this.clusters.get(`a${i}`)?.services.list(SKILL).length === this.#size;
      while (!isComplete()) await this.world.run(50);
    }
  }

  /** From now on, calls arrive at a rate that keeps the agents busy for this share of the time. */
  load(utilization: number): void {
    this.#gapMs = MEAN_CALL_MS / utilization;
  }

  /** Stops new calls, and runs until the others have ended. */
  async finish(): Promise<void> {
    this.#gapMs = undefined;
    for (const call of this.calls) while (call.outcome === undefined) await this.world.run(500);
  }

  call(from: string, ms: number): void {
    const call: Call = { atMs: this.world.elapsedMs, ms };
    const id = this.calls.push(call) - 1;
    this.clusters
      .get(from)!
      .services.send(SKILL, id, { timeoutMs: 120_000 })
      .then(
        () => (call.outcome = 'ok'),
        (error: { code: string }) => (call.outcome = error.code),
      );
  }

  /** When each call would start if all agents took their work from one queue, without latency. */
  centralStarts(): number[] {
    const freeMs = Array.from({ length: this.#size - this.declining.size }, () => 0);
    return this.calls.map(({ atMs, ms }) => {
      const first = freeMs.indexOf(Math.min(...freeMs));
      const startMs = Math.max(atMs, freeMs[first]!);
      freeMs[first] = startMs + ms;
      return startMs;
    });
  }

  async #runAgent(io: Io, index: number): Promise<void> {
    const tags = { role: 'agent', version: '2.14.0', zone: `eu-west-1${'abc'[index % 3]}` };
    const options = { name: io.name, seeds: ['a0'], tags, leaveTimeoutMs: 15_000 };
    const cluster = await io.joinCluster(options);
    this.clusters.set(io.name, cluster);
    cluster.services.serve<number>(SKILL, ({ payload: id }) => {
      if (this.declining.has(io.name)) throw new Declined('429', { retryAfterMs: 20_000 });
      const call = Object.assign(this.calls[id]!, {
        startMs: this.world.elapsedMs,
        agent: io.name,
      });
      if (this.broken.has(io.name)) throw new Error('broken');
      return io.sleep(call.ms);
    });
    while (cluster.phase === 'running') {
      const gapMs = this.#gapMs;
      await io.sleep(gapMs === undefined ? 500 : -Math.log(1 - io.random()) * gapMs);
      if (gapMs === undefined || this.#gapMs === undefined) continue;
      this.call(io.name, Math.round(10 * 1000 ** io.random()));
    }
  }
}

export interface SteadyFigures {
  /** Bytes that an agent sends per second, with membership. */
  readonly bytesPerSecond: number;
  readonly waitMs: number;
  readonly centralWaitMs: number;
  readonly failed: number;
}

/**
 * The waits are 99th percentiles, of the calls in `spanMs` after a warm-up.
 *
 * @param utilization of the agents that don't decline
 */
export async function measureSteady(
  size: number,
  utilization: number,
  spanMs: number,
  seed: number,
  declining = 0,
): Promise<SteadyFigures> {
  const network = new AgentNetwork(size, seed);
  const { calls, world } = network;
  await network.discover();
  for (let i = 0; i < declining; i++) network.declining.add(`a${i}`);
  network.load(utilization * (1 - declining / size));
  await world.run(WARM_UP_MS);
  const [first, bytesBefore] = [calls.length, world.counts.counters.bytes];
  await world.run(spanMs);
  const [end, bytes] = [calls.length, world.counts.counters.bytes - bytesBefore];
  // The load stays on, so that the last calls have to compete too.
  for (const call of calls.slice(first, end))
    while (call.startMs === undefined && call.outcome === undefined) await world.run(100);
  world.close();
  const p99 = (starts: readonly (number | undefined)[]): number => {
    const waits = Float64Array.from(calls, ({ atMs }, i) => (starts[i] ?? Infinity) - atMs);
    return waits.slice(first, end).sort()[Math.floor(0.99 * (end - first))]!;
  };
  return {
    bytesPerSecond: (1000 * bytes) / size / spanMs,
    waitMs: p99(calls.map(({ startMs }) => startMs)),
    centralWaitMs: p99(network.centralStarts()),
    failed: calls.filter(({ outcome = 'ok' }) => outcome !== 'ok').length,
  };
}

/** Number of agents that run a call, if one agent makes as many calls as there are agents. */
export async function countUsed(size: number, seed: number): Promise<number> {
  const network = new AgentNetwork(size, seed);
  await network.discover();
  for (let i = 0; i < size; i++) network.call('a0', 4000);
  await network.world.run(3900);
  network.world.close();
  return new Set(network.calls.flatMap(({ agent }) => agent ?? [])).size;
}

/** Share of the calls that fail in five minutes, if one agent of four is broken. */
export async function shareLost(seed: number): Promise<number> {
  const network = new AgentNetwork(4, seed);
  network.broken.add('a3');
  await network.discover();
  network.load(0.7 * 0.75);
  await network.world.run(300_000);
  await network.finish();
  network.world.close();
  return network.calls.filter(({ outcome }) => outcome !== 'ok').length / network.calls.length;
}

/** Twice the longest call, so that the agents are as busy as they will be. */
const WARM_UP_MS = 20_000;

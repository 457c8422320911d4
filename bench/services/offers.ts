/** How soon simulated agents know each other's skills, at their start and when all add one. */
import { World, type Cluster, type WorldOptions } from '../../src/entries/testing.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { NETWORKS } from '../support/networks.ts';

interface Spread {
  readonly ms: number;
  /** Sent by each agent. */
  readonly bytes: number;
}

/** The largest size takes minutes for each seed, so it only starts, and only without loss. */
const LARGE = 1000;
/** In all other cases, computing is free. */
const CORE_EACH = ['no loss, a core each', { cpu: {} }] as const;
const STEP_MS = 25;
/** Traffic counts for this long. */
const SPAN_MS = 5000;
const LIMIT_MS = 60_000;

export async function* offers({ quick, members }: BenchOptions): AsyncIterable<Measurement> {
  for (const size of members ?? (quick ? [40] : [300, LARGE])) {
    const isLarge = size >= LARGE;
    const seeds = quick ? 1 : isLarge ? 3 : 5;
    const networks = Object.entries(NETWORKS)
      .slice(0, isLarge ? 1 : undefined)
      .map(([name, network]) => [name, { network }] as const);
    for (const [name, options] of [...networks, CORE_EACH]) {
      const runs: Spread[][] = [];
      for (let seed = 1; seed <= seeds; seed++)
        runs.push(await run(size, { ...options, seed }, !isLarge));
      for (const [phase, text] of ['start', 'each add a skill'].slice(0, runs[0]!.length).entries())
        yield lineOf(`${count(size)} agents ${text}, ${name}`, runs, phase);
    }
  }
}

async function run(size: number, options: WorldOptions, adds: boolean): Promise<Spread[]> {
  const world = new World(options);
  const agents: Cluster[] = [];
  for (let i = 0; i < size; i++) {
    world.start(`a${i}`, async ({ joinCluster, name }) => {
      const tags = { role: 'agent', version: '2.14.0', zone: `eu-west-1${'abc'[i % 3]}` };
      const agent = await joinCluster({ name, seeds: ['a0'], tags });
      agent.services.serve('think', () => {});
      agents.push(agent);
    });
  }
  const spread = async (skill: string, fromBytes: number): Promise<Spread> => {
    let [knowing, ms, bytes] = [0, Infinity, 0];
    for (let at = STEP_MS; at <= SPAN_MS || (knowing < size && at <= LIMIT_MS); at += STEP_MS) {
      await world.run(STEP_MS);
      while (agents[knowing]?.services.list(skill).length === size) knowing++;
      if (knowing === size) ms = Math.min(ms, at);
      if (at === SPAN_MS) bytes = (world.counts.counters.bytes - fromBytes) / size;
    }
    return { ms, bytes };
  };
  await world.until(() => agents.length > 0);
  const spreads = [await spread('think', 0)];
  if (adds) {
    await world.run(SPAN_MS);
    for (const agent of agents) agent.services.serve('write', () => {});
    spreads.push(await spread('write', world.counts.counters.bytes));
  }
  world.close();
  return spreads;
}

function lineOf(what: string, runs: readonly Spread[][], phase: number): Measurement {
  const times = sorted(runs.map((spreads) => spreads[phase]!.ms));
  const bytes = median(sorted(runs.map((spreads) => spreads[phase]!.bytes)));
  const columns = [
    `all know all offers: ${seconds(median(times))}`,
    `worst seed: ${seconds(times.at(-1)!)}`,
    `traffic per agent: ${count(bytes / 1000)} kB`,
  ];
  return { what, on: `median of ${runs.length} seeds`, measured: columns.join('; '), target: '–' };
}

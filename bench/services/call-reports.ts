/** What it takes to list the calls of many simulated agents, and to keep a dashboard open. */
import { CallReports } from '../../src/agent/calls/call-reports.ts';
import { SILENT } from '../../src/core/logger.ts';
import { World, type Cluster } from '../../src/entries/testing.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { NETWORKS, type Network } from '../support/networks.ts';

export interface Inspection {
  /** Time until `hearsay calls` has its answer. */
  readonly listMs: number;
  /** Waiting calls in that answer, and members that are missing from it. */
  readonly waiting: number;
  readonly unanswered: number;
  /** Bytes a second that a dashboard adds to what each member and the daemon send. */
  readonly memberRates: readonly number[];
  readonly daemonRate: number;
}

const CALLS = 10_000;
/** The dashboard is open for this long, and asks twice a second. */
const OPEN_MS = 30_000;
const POLL_MS = 500;

export async function* callReports({ quick, members }: BenchOptions): AsyncIterable<Measurement> {
  for (const size of members ?? [quick ? 40 : 300]) {
    for (const [name, network] of Object.entries(NETWORKS)) {
      const { daemonRate, listMs, memberRates, unanswered, waiting } = await inspect(size, network);
      const rates = sorted(memberRates);
      const columns = [
        `calls: ${seconds(listMs)}, ${count(waiting)} waiting, ${unanswered} unanswered`,
        `dashboard: median ${count(median(rates))} B/s, most ${count(rates.at(-1)!)} B/s`,
        `its daemon: ${count(daemonRate)} B/s`,
      ];
      yield {
        what: `${count(size)} agents with ${count(CALLS)} waiting calls, ${name}`,
        on: 'one seed',
        measured: columns.join('; '),
        target: 'calls within 2 s; a dashboard under 1,000 B/s',
        met: listMs < 2000 && rates.at(-1)! < 1000,
      };
    }
  }
}

/** Each agent serves three skills, of which one has failed. Then all call a missing one. */
export async function inspect(size: number, network: Network): Promise<Inspection> {
  const world = new World({ network });
  const agents: Cluster[] = [];
  let reports: CallReports | undefined;
  for (let i = 0; i <= size; i++) {
    world.start(`agent-${i}`, async ({ joinCluster, name, sleep }) => {
      const agent = await joinCluster({ name, seeds: ['agent-0'], logger: SILENT });
      if (i === 0) return (reports = new CallReports(agent, { now: () => world.elapsedMs, sleep }));
      agent.services.serve('summarize', () => {});
      agent.services.serve('translate', () => {});
      agent.services.serve('search', () => Promise.reject(new Error('connect ECONNREFUSED')));
      return agents.push(agent);
    });
  }
  await world.until(() => agents.length === size);
  await world.run(OPEN_MS);
  const call = (agent: Cluster, skill: string): void =>
    void agent.services.send(skill, 'a draft', { timeoutMs: 600_000 }).catch(() => {});
  for (const agent of agents) for (const skill of ['summarize', 'search']) call(agent, skill);
  // Calls without an instance cause no traffic, which would hide that of the dashboard.
  for (let i = 0; i < CALLS; i++) call(agents[i % size]!, 'review');
  await world.run(10_000);
  const idle = await sendRates(world, size, () => {});
  const open = await sendRates(world, size, () => void reports!.skills());
  const [daemonRate, ...memberRates] = open.map((rate, i) => rate - idle[i]!);
  const startMs = world.elapsedMs;
  const { skills, unanswered } = await world.until(reports!.calls(null));
  const listMs = world.elapsedMs - startMs;
  world.close();
  return {
    listMs,
    waiting: skills.reduce((sum, { waiting }) => sum + waiting, 0),
    unanswered: unanswered.reduce((sum, members) => sum + members.count, 0),
    memberRates,
    daemonRate: daemonRate!,
  };
}

async function sendRates(world: World, size: number, poll: () => void): Promise<number[]> {
  const traffic = world.counts.measureTraffic();
  const sent = (): number[] => Array.from({ length: size + 1 }, (_, node) => traffic.bytesOf(node));
  const before = sent();
  for (let ms = 0; ms < OPEN_MS; ms += POLL_MS) {
    poll();
    await world.run(POLL_MS);
  }
  return sent().map((bytes, node) => ((bytes - before[node]!) * 1000) / OPEN_MS);
}

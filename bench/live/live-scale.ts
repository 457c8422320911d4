/**
 * Hundreds of agents in a few processes. Each is the `Agent` of `hearsay agent`, with its own UDP,
 * TCP and control sockets and its own member list. Agents of one process share the event loop.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median, sorted } from '../../src/entries/lab.ts';
import type { AgentsCommand, AgentsReport } from './agents-peer.ts';
import { pause } from '../support/live-agents.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

const AGENTS = 500;
const PROCESSES = 4;
const JOIN_RUNS = 9;
/** Error of the measured time. Shorter intervals take CPU time from the agents. */
const POLL_MS = 250;
const JOIN_TIMEOUT_MS = 300_000;

type Reports = readonly AgentsReport[];
type JoinRun = Record<Count | 'tookMs', number>;

export async function* liveScale({ quick }: BenchOptions): AsyncIterable<Measurement> {
  // The smaller cluster shows how the time grows while the cores are the limit.
  for (const agents of [AGENTS / 2, AGENTS]) {
    const runs: JoinRun[] = [];
    while (runs.length < (quick ? 1 : JOIN_RUNS)) {
      runs.push(await inProcesses(async (peers) => joinAll(peers, agents)));
    }
    yield* joinMeasurements(agents, runs);
  }
  yield* await inProcesses(async (peers) => {
    await joinAll(peers, AGENTS);
    return steady(peers, quick ? 30_000 : 600_000);
  });
}

async function inProcesses<T>(measure: (peers: readonly ChildProcess[]) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  const args = [folder, randomBytes(32).toString('base64')];
  const script = join(import.meta.dirname, 'agents-peer.js');
  const peers = Array.from({ length: PROCESSES }, () => fork(script, args));
  try {
    return await measure(peers);
  } finally {
    for (const peer of peers) peer.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  }
}

/** Starts all agents at once, and waits until all know all. */
async function joinAll(peers: readonly ChildProcess[], agents: number): Promise<JoinRun> {
  const names = Array.from({ length: agents }, (_, i) => `agent-${i}`);
  const { seed } = await ask(peers[0]!, { names: names.slice(0, 1), seeds: [] });
  const before = await askAll(peers);
  const begunMs = performance.now();
  let after = await Promise.all(
    peers.map((peer, index) => {
      const own = names.filter((_, i) => i > 0 && i % PROCESSES === index);
      return ask(peer, { names: own, seeds: [seed!] });
    }),
  );
  while (completeViews(after, agents) < agents) {
    if (performance.now() - begunMs > JOIN_TIMEOUT_MS) throw new Error('the views stay incomplete');
    await pause(POLL_MS);
    after = await askAll(peers);
  }
  return { tookMs: performance.now() - begunMs, ...increase(before, after) };
}

function* joinMeasurements(agents: number, runs: readonly JoinRun[]): Iterable<Measurement> {
  const on = `${agents} encrypted agents in ${PROCESSES} processes, ${runs.length} runs`;
  const all = (key: keyof JoinRun): Float64Array => sorted(runs.map((run) => run[key]));
  const times = all('tookMs');
  const range = `${seconds(Math.min(...times), 1)} to ${seconds(Math.max(...times), 1)}`;
  yield {
    what: 'all start at once and join through one seed: until all know all, median and range',
    on,
    measured: `${seconds(median(times), 1)}; ${range}`,
    target: '≤ 10 s',
    met: median(times) <= 10_000,
  };
  const cost = `${seconds(median(all('cpuMs')), 1)}, ${count(median(all('bytes')) / 1e6)} MB`;
  yield {
    what: 'joining: median CPU time and bytes of all; most suspicions and deaths in all views',
    on,
    measured: `${cost}; ${Math.max(...all('suspicions'))}, ${Math.max(...all('deaths'))}`,
    target: '–',
  };
}

async function steady(peers: readonly ChildProcess[], ms: number): Promise<Iterable<Measurement>> {
  const first = await askAll(peers);
  await pause(ms / 2);
  const middle = await askAll(peers);
  await pause(ms / 2);
  return steadyMeasurements(first, middle, await askAll(peers), ms);
}

function* steadyMeasurements(
  first: Reports,
  middle: Reports,
  last: Reports,
  ms: number,
): Iterable<Measurement> {
  const { suspicions, deaths, viewChanges } = increase(first, last);
  yield {
    what: 'suspicions, deaths and changes in all views; complete views at the end',
    on: `the next ${seconds(ms, 0)}`,
    measured: `${suspicions}, ${deaths}, ${viewChanges}; ${completeViews(last)}`,
    target: `no change; ${AGENTS}`,
    met: viewChanges === 0 && completeViews(last) === AGENTS,
  };
  const { cpuMs, bytes } = increase(middle, last);
  const agentMs = (AGENTS * ms) / 2;
  yield {
    what: 'each agent: share of a core, and UDP and TCP payload sent',
    on: `the last ${seconds(ms / 2, 0)}`,
    measured: `${((100 * cpuMs) / agentMs).toFixed(3)} %, ${count((1000 * bytes) / agentMs)} B/s`,
    target: '–',
  };
  const megabytes = [first, middle, last].map((all) => count(sum(all, 'rssBytes') / 2 ** 20));
  yield {
    what: 'memory (RSS) of all processes',
    on: `after joining, ${seconds(ms / 2, 0)} and ${seconds(ms, 0)}`,
    measured: `${megabytes.join('; ')} MB`,
    target: '–',
  };
}

function completeViews(reports: Reports, agents = AGENTS): number {
  return reports.flatMap(({ viewSizes }) => viewSizes).filter((size) => size === agents).length;
}

const COUNTS = ['suspicions', 'deaths', 'viewChanges', 'bytes', 'cpuMs', 'rssBytes'] as const;
type Count = (typeof COUNTS)[number];

function sum(reports: Reports, key: Count): number {
  return reports.reduce((total, report) => total + report[key], 0);
}

function increase(before: Reports, after: Reports): Record<Count, number> {
  const entries = COUNTS.map((key) => [key, sum(after, key) - sum(before, key)]);
  return Object.fromEntries(entries) as Record<Count, number>;
}

function askAll(peers: readonly ChildProcess[]): Promise<AgentsReport[]> {
  return Promise.all(peers.map((peer) => ask(peer, { names: [], seeds: [] })));
}

/** Rejects if the process ends, as it does if an agent cannot join. */
function ask(peer: ChildProcess, command: AgentsCommand): Promise<AgentsReport> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error('a process of agents has ended'));
    peer.once('exit', fail).once('message', (report: AgentsReport) => {
      peer.off('exit', fail);
      resolve(report);
    });
    peer.send(command, (error) => error && fail());
  });
}

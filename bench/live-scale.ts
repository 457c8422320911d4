/**
 * Hundreds of agents in a few processes. Each is the `Agent` of `hearsay agent`, with its own UDP,
 * TCP and control sockets and its own member list. Agents of one process share the event loop.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AgentsCommand, AgentsReport } from './agents-peer.ts';
import { pause } from './live-agents.ts';
import { count, seconds, type BenchOptions, type Measurement } from './measurement.ts';

const AGENTS = 500;
const PROCESSES = 4;
/** Error of the measured time. Shorter intervals take CPU time from the agents. */
const POLL_MS = 250;
const JOIN_TIMEOUT_MS = 300_000;

type Reports = readonly AgentsReport[];

export async function* liveScale({ quick }: BenchOptions): AsyncIterable<Measurement> {
  // The smaller cluster shows how the time grows while the cores are the limit.
  yield* inProcesses((peers) => joining(peers, AGENTS / 2));
  yield* inProcesses(async function* (peers) {
    yield* joining(peers, AGENTS);
    yield* steady(peers, quick ? 30_000 : 600_000);
  });
}

async function* inProcesses(
  measure: (peers: readonly ChildProcess[]) => AsyncIterable<Measurement>,
): AsyncIterable<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  const args = [folder, randomBytes(32).toString('base64')];
  const script = join(import.meta.dirname, 'agents-peer.js');
  const peers = Array.from({ length: PROCESSES }, () => fork(script, args));
  try {
    yield* measure(peers);
  } finally {
    for (const peer of peers) peer.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  }
}

async function* joining(
  peers: readonly ChildProcess[],
  agents: number,
): AsyncIterable<Measurement> {
  const on = `${agents} encrypted agents in ${PROCESSES} processes`;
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
  while (completeViews(after, agents) < agents && performance.now() - begunMs < JOIN_TIMEOUT_MS) {
    await pause(POLL_MS);
    after = await askAll(peers);
  }
  const tookMs = performance.now() - begunMs;
  yield {
    what: 'all start at once and join through one seed: until all know all',
    on,
    measured: `${completeViews(after, agents) < agents ? 'not within ' : ''}${seconds(tookMs, 1)}`,
    target: '≤ 10 s',
    met: tookMs <= 10_000,
  };
  const { cpuMs, bytes, suspicions, deaths } = increase(before, after);
  yield {
    what: 'joining: CPU time and bytes of all; suspicions and deaths in all views',
    on,
    measured: `${seconds(cpuMs, 1)}, ${count(bytes / 1e6)} MB; ${suspicions}, ${deaths}`,
    target: '–',
  };
}

async function* steady(peers: readonly ChildProcess[], ms: number): AsyncIterable<Measurement> {
  const first = await askAll(peers);
  await pause(ms / 2);
  const middle = await askAll(peers);
  await pause(ms / 2);
  const last = await askAll(peers);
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

/** Cost of the HTTP API: pairs of agents with and without it, side by side. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DurationCounts } from '../../src/core/index.ts';
import { mean, quantile, sorted } from '../../src/lab/statistics.ts';
import { AgentProcess } from '../support/agent-process.ts';
import { LiveAgents, pause } from '../support/live-agents.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';

export async function* http(options: BenchOptions): AsyncIterable<Measurement> {
  yield* atRest(options);
  yield await membersRoute(options);
  yield await openStreams(options);
}

/** Starts pairs of agents with and without HTTP. Each kind starts first in half of them. */
async function startPairs(pairs: number, seed: string, flags: readonly string[] = []) {
  const [plain, served]: [AgentProcess[], AgentProcess[]] = [[], []];
  for (let i = 0; i < 2 * pairs; i++) {
    const isServed = i % 4 === 1 || i % 4 === 2;
    const more = isServed ? ['--http', '0'] : [];
    const agent = await AgentProcess.start([
      '--name',
      `pair-${i}`,
      '--join',
      seed,
      ...more,
      ...flags,
    ]);
    (isServed ? served : plain).push(agent);
  }
  return { plain, served, stop: () => [...plain, ...served].forEach((agent) => agent.stop()) };
}

async function* atRest({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const [pairs, restSeconds] = quick ? [1, 5] : [4, 60];
  const others = new LiveAgents();
  const { address } = await others.open([]);
  const { plain, served, stop } = await startPairs(pairs, address);
  try {
    await pause(quick ? 5000 : 30_000); // Until the costs of the start are over.
    const before = [plain, served].map((agents) => agents.map(({ cpuMs }) => cpuMs));
    await pause(restSeconds * 1000);
    // The least busy of each kind, because a compilation or collection can fall into the time.
    const [plainCpu = 0, servedCpu = 0] = [plain, served].map((agents, i) =>
      Math.min(...agents.map(({ cpuMs }, j) => (cpuMs - before[i]![j]!) / restSeconds / 10)),
    );
    const rss = async (agents: readonly AgentProcess[]): Promise<number> => {
      const infos = await Promise.all(agents.map(async ({ client }) => client.info()));
      return mean(infos.map(({ rssBytes }) => rssBytes / 2 ** 20));
    };
    const [plainMb, servedMb] = [await rss(plain), await rss(served)];
    const on = `${pairs} pairs at once, ${restSeconds} s`;
    yield {
      what: 'CPU time of an agent at rest: with the HTTP API, without',
      on,
      measured: `${servedCpu.toFixed(3)} %, ${plainCpu.toFixed(3)} % of a core`,
      target: '≤ 10 % more',
      met: servedCpu <= plainCpu * 1.1,
    };
    yield {
      what: 'memory (RSS) of an agent at rest: with the HTTP API, without',
      on,
      measured: `${servedMb.toFixed(1)} MB, ${plainMb.toFixed(1)} MB`,
      target: '≤ 25 MB more',
      met: servedMb <= plainMb + 25,
    };
  } finally {
    stop();
    await others.close();
  }
}

async function membersRoute({ quick }: BenchOptions): Promise<Measurement> {
  const [size, requests] = quick ? [100, 200] : [1000, 2000];
  const others = new LiveAgents();
  await others.joinAll(size - 1, 300_000);
  const seed = others.hosts[0]!.protocol.self.address;
  const agent = await AgentProcess.start(['--name', 'http', '--join', seed, '--http', '0']);
  try {
    while ((await agent.client.info()).members < size) await pause(100);
    const times: number[] = [];
    for (let i = 0; i < requests; i++) {
      const begun = performance.now();
      await (await fetch(`${agent.http}/v1/members`)).arrayBuffer();
      times.push(performance.now() - begun);
      await pause(5);
    }
    const [typical, slow] = [0.5, 0.99].map((share) => quantile(sorted(times), share));
    return {
      what: `GET /v1/members with ${count(size)} members: median and p99`,
      on: `${count(requests)} requests; the other members run in one process`,
      measured: `${typical!.toFixed(1)} ms, ${slow!.toFixed(1)} ms`,
      target: '< 20 ms',
      met: slow! < 20,
    };
  } finally {
    agent.stop();
    await others.close();
  }
}

/** Round trips of the probes of two agents. One of them has 100 clients that follow all events. */
async function openStreams({ quick }: BenchOptions): Promise<Measurement> {
  const [streams, runSeconds] = [100, quick ? 5 : 60];
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  const config = join(folder, 'agent.yaml');
  writeFileSync(config, 'tuning: { probeIntervalMs: 100, probeTimeoutMs: 90 }\n');
  const others = new LiveAgents();
  const { address } = await others.open([]);
  for (let i = 0; i < 8; i++) await others.open([address]);
  const { plain, served, stop } = await startPairs(1, address, [
    '--config',
    config,
    '--log',
    'error',
  ]);
  const sockets = Array.from({ length: streams }, () => openStream(served[0]!.http!));
  const changes = setInterval(() => {
    void plain[0]!.client.setTags({ at: String(performance.now()) }); // Each is an event.
  }, 100);
  try {
    const agents = [served[0]!, plain[0]!];
    const before = await Promise.all(agents.map(roundTripsOf));
    await pause(runSeconds * 1000);
    const after = await Promise.all(agents.map(roundTripsOf));
    const [withStreams = 0, without = 0] = after.map((counts, i) => slowest(counts, before[i]!));
    return {
      what: `p99 of the round trips of probes: with ${streams} open dashboards, without`,
      on: `${runSeconds} s, 10 events and 10 probes each second`,
      measured: `${withStreams.toFixed(1)} ms, ${without.toFixed(1)} ms`,
      target: 'no target',
    };
  } finally {
    clearInterval(changes);
    for (const socket of sockets) socket.destroy();
    stop();
    await others.close();
    rmSync(folder, { recursive: true });
  }
}

/** Reads events without decoding them, so that this process stays idle. */
function openStream(url: string): Socket {
  const { host, hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  socket.write(`GET /v1/events HTTP/1.1\r\nhost: ${host}\r\n\r\n`);
  return socket.resume();
}

async function roundTripsOf({ client }: AgentProcess): Promise<Readonly<DurationCounts>> {
  return (await client.counters()).protocol.probes.roundTrips!;
}

/** 99th percentile of the durations since `before`, interpolated as in Prometheus. */
function slowest(counts: Readonly<DurationCounts>, before: Readonly<DurationCounts>): number {
  let rest = 0.99 * (counts.count - before.count);
  let lowMs = 0;
  for (const [i, { maxMs, count }] of counts.buckets.entries()) {
    const added = count - before.buckets[i]!.count;
    if (rest <= added) return lowMs + (maxMs - lowMs) * (rest / added);
    rest -= added;
    lowMs = maxMs;
  }
  return lowMs;
}

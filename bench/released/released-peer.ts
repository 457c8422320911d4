/** A process that puts one load on one build for `released.ts`, and prints its costs as JSON. */
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type * as Library from '../../src/entries/hearsay.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import type * as Lab from '../../src/lab/designs/trial.ts';
import { cpuMs } from '../support/cpu-load.ts';
import { heldBytes } from '../support/held-bytes.ts';

/** Values by their description. Less is better. */
export type Costs = Readonly<Record<string, number>>;
export type LoadName = keyof typeof LOADS;

const LOADS = { simulator, detection, live, joins };
const [url = '', load, size, pair] = process.argv.slice(2);
const costs = await LOADS[load as LoadName](Number(size));
process.stdout.write(JSON.stringify(costs), () => process.exit());

async function simulator(nodes: number): Promise<Costs> {
  const { openTrial } = (await import(url)) as typeof Lab;
  const [before, seed] = [heldBytes(), Number(pair)];
  const trial = openTrial({ design: 'hearsay', nodes, seed, loss: 0.05, start: 'converged' });
  trial.runUntil(10_000);
  const bytes = heldBytes() - before;
  const [begunMs, eventsBefore] = [cpuMs(), trial.counters.events];
  for (let node = 0; node < 10; node++) trial.apply({ type: 'crash', node: trial.nameOf(node) });
  trial.runUntil(130_000);
  const tookMs = cpuMs() - begunMs;
  return {
    'CPU time of 120 s with 5 % loss and 10 crashes, ms': tookMs,
    'CPU time for each event of that run, µs':
      (1000 * tookMs) / (trial.counters.events - eventsBefore),
    'memory for each node, kB': bytes / nodes / 1000,
  };
}

/** Equal in every process, so it takes the medians of many seeds itself. */
async function detection(nodes: number): Promise<Costs> {
  const { openTrial } = (await import(url)) as typeof Lab;
  const runs = Array.from({ length: 20_000 / nodes }, (_, seed) => {
    const trial = openTrial({ design: 'hearsay', nodes, seed, start: 'converged' });
    trial.runUntil(15_000);
    const idleBytes = trial.counters.bytes;
    trial.apply({ type: 'crash', node: trial.nameOf(0) });
    for (let node = 1; node < nodes; node++) trial.runUntil(() => trial.live(node) < nodes, 60_000);
    const knownMs = trial.elapsedMs - 15_000;
    trial.runUntil(Math.max(30_000, trial.elapsedMs));
    return { idleBytes, knownMs, crashBytes: trial.counters.bytes - 2 * idleBytes };
  });
  const middle = (key: keyof (typeof runs)[number]) => median(sorted(runs.map((run) => run[key])));
  return {
    'traffic of a node at rest, B/s': middle('idleBytes') / nodes / 15,
    'more traffic of a node for one crash, B': middle('crashBytes') / nodes,
    [`until all know of a crash, median of ${runs.length} seeds, ms`]: middle('knownMs'),
  };
}

async function live(nodes: number): Promise<Costs> {
  const { joinCluster } = (await import(url)) as typeof Library;
  const common = { secret: randomBytes(32).toString('base64'), bind: '127.0.0.1:0' };
  const clusters: Library.Cluster[] = [];
  for (let node = 0; node < nodes; node++) {
    const seeds = clusters.slice(0, 1).map(({ self }) => self.address);
    clusters.push(await joinCluster({ ...common, name: `node-${node}`, seeds }));
  }
  await pause(1500);
  const [heap, rss] = [heldBytes(), process.memoryUsage.rss()];
  await deliverEvents(clusters, 500); // Builds the broadcast tree.
  const begunMs = cpuMs();
  await deliverEvents(clusters, 5000);
  return {
    'memory of the idle process (RSS), MB': rss / 2 ** 20,
    'heap and buffers of the idle process, code included, MB': heap / 2 ** 20,
    'CPU time to deliver 5,000 events of 200 B to all, ms': cpuMs() - begunMs,
  };
}

async function joins(nodes: number): Promise<Costs> {
  const { joinCluster } = (await import(url)) as typeof Library;
  const common = { secret: randomBytes(32).toString('base64'), bind: '127.0.0.1:0' };
  const seed = await joinCluster({ ...common, name: 'seed' });
  const join = (node: number) =>
    joinCluster({ ...common, name: `node-${node}`, seeds: [seed.self.address] });
  const startMs = performance.now();
  const others = await Promise.all(Array.from({ length: nodes - 1 }, (_, node) => join(node)));
  while (others.some(({ members }) => members.size < nodes)) await pause(5);
  return { 'all join at once: until all agree, ms': performance.now() - startMs };
}

/** Waits for the delivery of each batch, so that no queue overflows. */
async function deliverEvents(clusters: readonly Library.Cluster[], events: number): Promise<void> {
  const topics = clusters.map((cluster) => cluster.topic<Uint8Array>(`bench-${events}`));
  let received = 0;
  for (const topic of topics) topic.on(() => received++);
  const isDelivered = (sent: number): boolean => received >= sent * topics.length;
  for (let sent = 1; sent <= events; sent++) {
    await topics[0]!.publish(new Uint8Array(200));
    if (sent % 100 === 0) while (!isDelivered(sent)) await pause(5);
  }
}

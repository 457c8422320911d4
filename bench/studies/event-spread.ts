/**
 * Events in a converged cluster. Measures the copies of each event, the time until the last node
 * has it, and if every node receives every event in order and once.
 *
 * Two models are the comparison. Flooding sends an event over all links of the same overlay, except
 * back, without acknowledgements. Transmit-limited gossip is that of memberlist.
 */
import { Xoshiro128 } from '../../src/core/index.ts';
import type { EventBytes } from './event-bytes.ts';
import { EventCluster, type EventCounts } from './event-cluster.ts';
import { mean } from '../../src/lab/basics/statistics.ts';
import { transmitLimited } from './transmit-limited.ts';

export interface EventsOptions {
  readonly nodes: number;
  /** Fraction of packets lost, 0 … 1; default 0. */
  readonly loss?: number;
  readonly seed: number;
  /** Number of events, published by the origins in turn; default 200. */
  readonly events?: number;
  /** Number of publishers; default 1. */
  readonly origins?: number;
  /** Time between two events; default 100. */
  readonly intervalMs?: number;
  /** Size of an event body; default 200. */
  readonly payloadBytes?: number;
  /** One-way latency of each link; default 20. */
  readonly latencyMs?: number;
  /** Time to wait after the last event; default 10 s. */
  readonly settleMs?: number;
  readonly wire?: boolean;
}

export interface EventsResult {
  readonly nodes: number;
  readonly loss: number;
  readonly seed: number;
  readonly events: number;
  /** Event bodies sent for each expected delivery, including copies. */
  readonly copiesPerNode: number;
  /** The same without each origin's first event, which builds the tree for under 128 nodes. */
  readonly copiesAfterFirst: number;
  /** Time from publishing to the last delivery: mean and maximum over the events. */
  readonly lastMs: number;
  readonly lastMsMax: number;
  /** Results of flooding. The time counts only nodes that it reached. */
  readonly floodingMs: number;
  readonly floodingCopiesPerNode: number;
  /** Results of transmit-limited gossip, with the fraction of nodes that it missed. */
  readonly gossipMs: number;
  readonly gossipCopiesPerNode: number;
  readonly gossipMissed: number;
  /** Number of expected deliveries that never happened. */
  readonly lost: number;
  /** Number of deliveries out of order or repeated. */
  readonly disordered: number;
  readonly gaps: number;
  readonly degreeMean: number;
  /** All bytes sent for each delivery, including membership. */
  readonly bytesPerDelivery: number;
  /** Encoded bytes sent for events, by purpose. */
  readonly bytes: EventBytes;
  readonly announcementsPerDelivery: number;
  readonly acksPerDelivery: number;
  readonly fetchesPerDelivery: number;
  /** Bodies sent for the first time over a link, and bodies retransmitted. */
  readonly eagerPerDelivery: number;
  readonly againPerDelivery: number;
  /** Bodies received by a node that already had the event. */
  readonly duplicatesPerDelivery: number;
  readonly traceHash: string;
}

const DEFAULTS = {
  loss: 0,
  events: 200,
  origins: 1,
  intervalMs: 100,
  payloadBytes: 200,
  latencyMs: 20,
  settleMs: 10_000,
  wire: false,
};

export function spreadEvents(given: EventsOptions): EventsResult {
  const options = { ...DEFAULTS, ...given };
  const cluster = new EventCluster(options);
  const { events, intervalMs, loss, nodes, origins, seed, settleMs } = options;
  const { bytes, hosts, simulation, spreads } = cluster;
  const flooding = flood(cluster, options);
  const gossip = gossipModel(options);
  const bytesBefore = simulation.counters.bytes;
  const startMs = simulation.elapsedMs;
  let firsts = 0;
  for (let i = 0; i < events; i++) {
    simulation.runUntil(startMs + i * intervalMs);
    if (i === origins) firsts = cluster.payloads;
    cluster.publish(hosts[i % origins]!);
  }
  simulation.runUntil(startMs + events * intervalMs + settleMs);
  const deliveries = events * (nodes - 1);
  const copies = cluster.payloads;
  const lastMs = spreads.map((spread) => spread.lastMs - spread.publishedMs);
  const perDelivery = (of: (counts: EventCounts) => number): number =>
    hosts.reduce((sum, { protocol }) => sum + of(protocol.topics.counters), 0) / deliveries;
  return {
    nodes,
    loss,
    seed,
    events,
    copiesPerNode: copies / deliveries,
    copiesAfterFirst: (copies - firsts) / (deliveries - origins * (nodes - 1)),
    lastMs: mean(lastMs),
    lastMsMax: Math.max(...lastMs),
    floodingMs: flooding.lastMs,
    floodingCopiesPerNode: flooding.copiesPerNode,
    gossipMs: gossip.lastMs,
    gossipCopiesPerNode: gossip.copiesPerNode,
    gossipMissed: gossip.missed,
    lost: spreads.reduce((sum, { gotMs }) => sum + gotMs.filter(Number.isNaN).length, 0),
    disordered: cluster.disordered + cluster.again,
    gaps: cluster.gaps.length,
    degreeMean: mean(hosts.map(({ protocol }) => protocol.topics.degree)),
    bytesPerDelivery: (simulation.counters.bytes - bytesBefore) / deliveries,
    bytes: bytes.perDelivery(deliveries),
    announcementsPerDelivery: perDelivery(({ announcements }) => announcements),
    acksPerDelivery: perDelivery(({ acks }) => acks),
    fetchesPerDelivery: perDelivery(({ fetches }) => fetches),
    eagerPerDelivery: perDelivery(({ payloads }) => payloads.eager),
    againPerDelivery: perDelivery(({ payloads }) => payloads.retransmit),
    duplicatesPerDelivery: perDelivery(({ duplicates }) => duplicates),
    traceHash: simulation.traceHash,
  };
}

interface ModelResult {
  readonly lastMs: number;
  readonly copiesPerNode: number;
}

function gossipModel(options: Required<EventsOptions>): ModelResult & { readonly missed: number } {
  const { latencyMs, loss, nodes, seed } = options;
  const runs = Array.from({ length: MODEL_RUNS }, (_, run) =>
    transmitLimited({ nodes, loss, latencyMs, seed: seed + run }),
  );
  return {
    lastMs: mean(runs.map(({ lastMs }) => lastMs)),
    copiesPerNode: mean(runs.map(({ copies }) => copies)) / (nodes - 1),
    missed: mean(runs.map(({ missed }) => missed)) / (nodes - 1),
  };
}

/** Floods an event over the links of the overlay, in rounds of one latency. */
function flood({ hosts }: EventCluster, options: Required<EventsOptions>): ModelResult {
  const { latencyMs, loss, nodes, origins, seed } = options;
  const random = new Xoshiro128(seed, 'flooding');
  const nodeOf = new Map(hosts.map((host, node) => [host.self, node]));
  const links = hosts.map(({ protocol }) =>
    protocol.topics.neighbours().map((peer) => nodeOf.get(peer)!),
  );
  const rounds: number[] = [];
  let copies = 0;
  for (let i = 0; i < MODEL_RUNS; i++) {
    const from = new Map([[i % origins, -1]]);
    let edge = [i % origins];
    let round = 0;
    for (; edge.length > 0; round++) {
      const next: number[] = [];
      for (const node of edge) {
        for (const to of links[node]!) {
          if (to === from.get(node)) continue;
          copies++;
          if (from.has(to) || random.float() < loss) continue;
          from.set(to, node);
          next.push(to);
        }
      }
      edge = next;
    }
    rounds.push(round - 1);
  }
  const copiesPerNode = copies / MODEL_RUNS / (nodes - 1);
  return { lastMs: mean(rounds) * latencyMs, copiesPerNode };
}

const MODEL_RUNS = 100;

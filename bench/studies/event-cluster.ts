/** A converged cluster with an overlay. It publishes events and counts what each node receives. */
import type { HearsayEvent } from '../../src/cluster/protocol/features.ts';
import type { HearsayProtocol } from '../../src/cluster/protocol/protocol.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { hearsayAdapter } from '../../src/lab/designs/hearsay.ts';
import { EventByteCounter } from './event-bytes.ts';
import type {
  HearsaySimulation,
  HearsaySimulationHost,
} from '../../src/lab/designs/hearsay/hearsay-simulation.ts';

export interface EventClusterOptions {
  readonly nodes: number;
  /** Fraction of packets lost, 0 … 1. */
  readonly loss: number;
  readonly seed: number;
  /** Size of an event body; at least 2. */
  readonly payloadBytes: number;
  /** One-way latency of each link. */
  readonly latencyMs: number;
  readonly wire?: boolean;
}

export type EventCounts = HearsayProtocol['topics']['counters'];

/** A published event and the nodes that received it. */
export interface EventSpread {
  readonly origin: HearsaySimulationHost;
  readonly publishedMs: number;
  /** Time at which each node received it, by index; NaN if it did not. */
  readonly gotMs: Float64Array;
  /** Time of the last delivery so far. */
  lastMs: number;
}

export class EventCluster {
  readonly bytes = new EventByteCounter();
  readonly simulation: HearsaySimulation;
  readonly hosts: HearsaySimulationHost[] = [];
  readonly spreads: EventSpread[] = [];
  /** Number of deliveries with an unexpected sequence number. */
  disordered = 0;
  /** Number of repeated deliveries. */
  again = 0;
  /** Origin of each reported gap. */
  readonly gaps: string[] = [];
  /** For each node: the last sequence number of each origin. */
  readonly #lastSeqs: Map<string, number>[] = [];
  readonly #payloadBytes: number;

  constructor(options: EventClusterOptions) {
    const { latencyMs: ms, loss, nodes, payloadBytes, seed, wire = false } = options;
    this.#payloadBytes = payloadBytes;
    const network = { latency: { type: 'constant', ms }, loss } as const;
    this.simulation = new Simulation({ design: this.bytes.countingDesign(), seed, network, wire });
    for (let node = 0; node < nodes; node++) {
      const config = hearsayAdapter.config(`node-${node}`, [], {});
      this.hosts.push(this.simulation.add(`node-${node}`, config));
      this.#lastSeqs.push(new Map());
    }
    hearsayAdapter.introduce(this.hosts);
    this.simulation.on((host, event) => this.#handleEvent(host.index, event as HearsayEvent));
    // The overlay forms when topics are first used.
    this.simulation.runUntil(1000);
    this.hosts[0]!.call((protocol, env) => protocol.topics.start(env));
    for (const host of this.hosts) host.call((protocol, env) => protocol.topics.start(env));
    this.simulation.runUntil(FORMED_MS);
    this.bytes.clear();
  }

  publish(origin: HearsaySimulationHost): void {
    const number = this.spreads.length;
    const body = new Uint8Array(this.#payloadBytes);
    body[0] = number >>> 8;
    body[1] = number;
    const publishedMs = this.simulation.elapsedMs;
    const gotMs = new Float64Array(this.hosts.length).fill(Number.NaN);
    this.spreads.push({ origin, publishedMs, gotMs, lastMs: publishedMs });
    origin.call((protocol, env) =>
      protocol.topics.publish(env, { topic: 't', body, format: 'bytes' }),
    );
  }

  /** Number of event bodies sent so far, including copies. */
  get payloads(): number {
    let sum = 0;
    for (const { protocol } of this.hosts) {
      for (const count of Object.values(protocol.topics.counters.payloads)) sum += count;
    }
    return sum;
  }

  #handleEvent(node: number, event: HearsayEvent): void {
    const last = this.#lastSeqs[node]!;
    if (event.type === 'events-missed') {
      this.gaps.push(event.origin.name);
      last.set(event.origin.nodeId, event.to);
    }
    if (event.type !== 'event-published') return;
    const { body, origin, seq } = event;
    const spread = this.spreads[body[0]! * 256 + body[1]!]!;
    if (!Number.isNaN(spread.gotMs[node]!)) {
      this.again++;
      return;
    }
    if (seq !== (last.get(origin.nodeId) ?? 0) + 1) this.disordered++;
    last.set(origin.nodeId, seq);
    spread.lastMs = this.simulation.elapsedMs;
    spread.gotMs[node] = spread.lastMs;
  }
}

/** Enough time for the overlay to form. */
const FORMED_MS = 10_000;

/**
 * Events during a fault. Ten nodes publish all the time, while a partition separates two halves of
 * the cluster for a minute, or a fifth of the nodes crash. Measures if every live node receives
 * every event of the live origins, in order and once, how soon, and with how many copies.
 * Transmit-limited gossip of the same events is the comparison.
 */
import { EventCluster, type EventSpread } from './event-cluster.ts';
import { transmitLimited } from './transmit-limited.ts';
import type { HearsaySimulationHost } from '../../src/lab/designs/hearsay/hearsay-simulation.ts';

export interface EventsHealingOptions {
  readonly nodes: number;
  readonly seed: number;
  /**
   * 'cut': two halves are separated for a minute. 'crash': the last fifth of the nodes crash.
   * 'calm': no fault.
   */
  readonly trouble: 'cut' | 'crash' | 'calm';
  /** Fraction of packets lost, 0 … 1; default 0. */
  readonly loss?: number;
  /**
   * Number of publishers, spread evenly over the cluster, including nodes that crash; default 10.
   */
  readonly origins?: number;
  /** Total rate across all origins; default 10. */
  readonly eventsPerSecond?: number;
}

export interface EventsHealingResult {
  readonly nodes: number;
  readonly loss: number;
  readonly seed: number;
  readonly events: number;
  /** Number of expected deliveries: events from live origins × live nodes. */
  readonly due: number;
  /** Number of expected deliveries that never happened. */
  readonly lost: number;
  /** Number of deliveries with an unexpected sequence number. */
  readonly disordered: number;
  /** Number of duplicate deliveries. */
  readonly again: number;
  /** Number of reported gaps in the events of live origins. */
  readonly gaps: number;
  /** Number of events from crashed origins that only some live nodes received. */
  readonly halfTold: number;
  /** Time from the end of the fault until all live nodes have all events published before. */
  readonly caughtUpMs: number;
  /** Longest time to reach the last node, for events published after the fault. */
  readonly laterMsMax: number;
  /** The same for events in the last ten seconds, once the overlay has settled. */
  readonly settledMsMax: number;
  /** Event bodies sent for each delivery to another node, including copies. */
  readonly copiesPerDelivery: number;
  /** Bytes sent for each delivery, including membership. */
  readonly bytesPerDelivery: number;
  /**
   * Fraction of events older than a second that the average live node has, for each second since
   * the start of the fault.
   */
  readonly shares: readonly number[];
  /** The same fractions and losses with transmit-limited gossip. */
  readonly gossipShares: readonly number[];
  readonly gossipLost: number;
  readonly traceHash: string;
}

type EventArrivals = Pick<EventSpread, 'publishedMs' | 'gotMs'>;

export function eventsHealing(options: EventsHealingOptions): EventsHealingResult {
  return new EventHealingRun(options).run();
}

class EventHealingRun {
  readonly #options: Required<EventsHealingOptions>;
  readonly #cluster: EventCluster;
  readonly #origins: readonly HearsaySimulationHost[];
  /** Start and end of the fault, and the time of the last event. */
  #troubleStartMs = 0;
  #troubleEndMs = 0;
  #stopMs = 0;

  constructor(options: EventsHealingOptions) {
    this.#options = { loss: 0, origins: 10, eventsPerSecond: 10, ...options };
    const { loss, nodes, origins, seed } = this.#options;
    this.#cluster = new EventCluster({
      nodes,
      loss,
      seed,
      latencyMs: LATENCY_MS,
      payloadBytes: PAYLOAD_BYTES,
    });
    const { hosts } = this.#cluster;
    this.#origins = Array.from(
      { length: origins },
      (_, i) => hosts[Math.floor((i * nodes) / origins)]!,
    );
  }

  run(): EventsHealingResult {
    const { simulation } = this.#cluster;
    const intervalMs = 1000 / this.#options.eventsPerSecond;
    const bytesBefore = simulation.counters.bytes;
    const startMs = simulation.elapsedMs;
    this.#troubleStartMs = startMs + BEFORE_MS;
    this.#troubleEndMs = this.#troubleStartMs + (this.#options.trouble === 'cut' ? CUT_MS : 0);
    this.#schedule();
    this.#stopMs = this.#troubleEndMs + AFTER_MS;
    for (let i = 0; startMs + i * intervalMs < this.#stopMs; i++) {
      simulation.runUntil(startMs + i * intervalMs);
      const origin = this.#origins[i % this.#origins.length]!;
      if (origin.isUp) this.#cluster.publish(origin);
    }
    simulation.runUntil(this.#stopMs + CATCH_UP_MS);
    return this.#result(simulation.counters.bytes - bytesBefore);
  }

  #schedule(): void {
    const { hosts, simulation } = this.#cluster;
    const { nodes, trouble } = this.#options;
    const names = hosts.map(({ name }) => name);
    if (trouble === 'crash') {
      for (const node of names.slice(this.#firstCrashed)) {
        simulation.schedule(this.#troubleStartMs, { type: 'crash', node });
      }
    }
    if (trouble !== 'cut') return;
    const half = names.slice(0, nodes / 2);
    simulation.schedule(this.#troubleStartMs, { type: 'partition', groups: [half] });
    simulation.schedule(this.#troubleEndMs, { type: 'heal' });
  }

  /** Index of the first node that crashes. Without a crash, the number of nodes. */
  get #firstCrashed(): number {
    const { nodes, trouble } = this.#options;
    return trouble === 'crash' ? nodes - Math.floor(nodes / 5) : nodes;
  }

  #result(bytes: number): EventsHealingResult {
    const { again, disordered, gaps, hosts, payloads, simulation, spreads } = this.#cluster;
    const { loss, nodes, seed } = this.#options;
    const crashed = new Set(hosts.slice(this.#firstCrashed).map(({ name }) => name));
    const live = spreads.filter(({ origin }) => !crashed.has(origin.name));
    const dead = spreads.filter(({ origin }) => crashed.has(origin.name));
    const later = live.filter(({ publishedMs }) => publishedMs >= this.#troubleEndMs);
    const earlier = live.filter(({ publishedMs }) => publishedMs < this.#troubleEndMs);
    const settled = later.filter(({ publishedMs }) => publishedMs >= this.#stopMs - LAST_EVENTS_MS);
    const deliveries = spreads.reduce((sum, { gotMs }) => sum + receivedCount(gotMs) - 1, 0);
    const gossip = live.map((spread, number) => this.#gossip(spread, number));
    return {
      nodes,
      loss,
      seed,
      events: spreads.length,
      due: live.length * this.#firstCrashed,
      lost: this.#missing(live),
      disordered,
      again,
      gaps: gaps.filter((name) => !crashed.has(name)).length,
      halfTold: dead.filter((spread) => this.#missing([spread]) % this.#firstCrashed > 0).length,
      caughtUpMs: longest(earlier, this.#troubleEndMs),
      laterMsMax: longest(later),
      settledMsMax: longest(settled),
      copiesPerDelivery: payloads / deliveries,
      bytesPerDelivery: bytes / deliveries,
      shares: this.#shares(live),
      gossipShares: this.#shares(gossip),
      gossipLost: this.#missing(gossip),
      traceHash: simulation.traceHash,
    };
  }

  /** Number of missing deliveries to live nodes. */
  #missing(spreads: readonly EventArrivals[]): number {
    const live = this.#firstCrashed;
    return spreads.reduce(
      (sum, { gotMs }) => sum + live - receivedCount(gotMs.subarray(0, live)),
      0,
    );
  }

  /** Fraction of events older than a second that the average live node has, for each second. */
  #shares(spreads: readonly EventArrivals[]): number[] {
    const shares: number[] = [];
    for (let nowMs = this.#troubleStartMs; nowMs <= this.#stopMs; nowMs += 1000) {
      const old = spreads.filter(({ publishedMs }) => publishedMs <= nowMs - 1000);
      let held = 0;
      for (const { gotMs } of old) {
        for (let node = 0; node < this.#firstCrashed; node++) if (gotMs[node]! <= nowMs) held++;
      }
      shares.push(held / old.length / this.#firstCrashed);
    }
    return shares;
  }

  /** Sends the same event by transmit-limited gossip, with the same fault. */
  #gossip({ origin, publishedMs }: EventSpread, number: number): EventArrivals {
    const { loss, nodes, seed, trouble } = this.#options;
    const { knownMs } = transmitLimited({
      nodes,
      loss,
      latencyMs: LATENCY_MS,
      seed: seed + number,
      origin: origin.index,
      reaches: (from, to, atMs) => {
        const nowMs = publishedMs + atMs;
        if (nowMs < this.#troubleStartMs || trouble === 'calm') return true;
        if (trouble === 'crash') return Math.max(from, to) < this.#firstCrashed;
        return nowMs >= this.#troubleEndMs || from < nodes / 2 === to < nodes / 2;
      },
    });
    return { publishedMs, gotMs: Float64Array.from(knownMs, (ms) => publishedMs + ms) };
  }
}

/** Number of nodes that received the event. */
function receivedCount(gotMs: Float64Array): number {
  return gotMs.reduce((sum, ms) => sum + (ms < Infinity ? 1 : 0), 0);
}

/**
 * Longest time until the last node had an event, counted from `fromMs` or from publishing if that
 * is later.
 */
function longest(spreads: readonly EventSpread[], fromMs = 0): number {
  const times = spreads.map(({ lastMs, publishedMs }) => lastMs - Math.max(fromMs, publishedMs));
  return Math.max(0, ...times);
}

const LATENCY_MS = 20;
const PAYLOAD_BYTES = 200;
/** Chosen so that an event is being sent when the fault starts. */
const BEFORE_MS = 10_030;
const CUT_MS = 60_000;
const AFTER_MS = 30_000;
const LAST_EVENTS_MS = 10_000;
/** Without faults, nodes compare their events every half minute. */
const CATCH_UP_MS = 60_000;

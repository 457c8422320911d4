import type { HostEvent, MemberView } from '../../core/index.ts';
import { addressOf, Simulation } from '../../sim/simulation.ts';
import { LATENCY_DEFAULT } from '../../sim/scenario/parse-scenario.ts';
import type { Checker, Violation } from '../../sim/checkers/checker.ts';
import type { Counters } from '../../sim/counters.ts';
import type { CpuModel } from '../../sim/cpu/cpu-model.ts';
import type { Fault } from '../../sim/faults/fault.ts';
import type { LatencyModel } from '../../core/network/latency.ts';
import type { SimHost } from '../../sim/sim-host.ts';
import type { DesignAdapter, ListingProtocol, Tuning } from './adapter.ts';
import { akkaAdapter } from './akka.ts';
import { cassandraAdapter } from './cassandra.ts';
import { dynamoAdapter } from './dynamo.ts';
import { fabricAdapter } from './fabric.ts';
import { hearsayAdapter } from './hearsay.ts';
import { heartbeatAdapter } from './heartbeat.ts';
import { redisClusterAdapter } from './redis-cluster.ts';
import { serfAdapter } from './serf.ts';
import { drawPeers } from './draw-peers.ts';
import { listAgreement, nodesBetween } from './list-agreement.ts';
import { statusChangeOf, type StatusChange, type DesignEvent } from './status-change.ts';

/** Names of the designs that experiments can use. */
export const DESIGN_NAMES = [
  'heartbeat',
  'hearsay',
  'serf',
  'cassandra',
  'redis-cluster',
  'akka',
  'fabric',
  'dynamo',
] as const;
export type DesignName = (typeof DESIGN_NAMES)[number];

export interface TrialOptions {
  readonly design: DesignName;
  readonly nodes: number;
  /** Fraction of packets lost; default 0. */
  readonly loss?: number;
  /** One-way latency; default {@link LATENCY}. */
  readonly latency?: LatencyModel | undefined;
  /** CPU quota of each node, as a share of a core. Default: computing is free. */
  readonly cpu?: number | undefined;
  readonly seed: number;
  /**
   * 'converged': all nodes know each other. 'introduced': they know the first node. 'seeded': they
   * know only the addresses of the seeds.
   */
  readonly start: 'converged' | 'introduced' | 'seeded';
  /** Number of seed nodes. Default: 0 if converged, otherwise 1. */
  readonly seedNodes?: number;
  /** Gives each node this many random peers as its seeds instead. */
  readonly peers?: number | undefined;
  /** Start time of each node; only for 'seeded'. Infinity leaves it stopped. Default: 0. */
  readonly startsAtMs?: (node: number) => number;
  readonly tuning?: Tuning;
  readonly wire?: boolean;
  readonly queue?: 'wheel' | 'heap';
  /** Frees the lists of stopped nodes, which can't be read afterwards. Default false. */
  readonly bury?: boolean;
}

/** One-way latency used by most experiments, typical of a single region. */
export const LATENCY: LatencyModel = LATENCY_DEFAULT;

/** A simulated cluster of one design. Nodes are numbers, 0 … size − 1. */
export interface Trial {
  readonly size: number;
  /** Milliseconds since the start. */
  readonly elapsedMs: number;
  readonly counters: Readonly<Counters>;
  readonly traceHash: string;
  /** CPU time of all nodes so far. Undefined if computing is free. */
  readonly cpuMs: number | undefined;
  nameOf(node: number): string;
  nodeOf(name: string): number;
  members(node: number): Iterable<MemberView>;
  checksum(node: number): number;
  /** Number of alive and suspect members in a node's list, including itself. */
  live(node: number): number;
  /** Number of gossip rounds that a node has started, including those with nothing to send. */
  rounds(node: number): number;
  /**
   * Subscribes to the events of all nodes. `change` is set if the event changes a member's status.
   */
  watch(listener: (viewer: number, change: StatusChange | undefined) => void): void;
  at(atMs: number, run: () => void): void;
  /** Runs up to a time, or until a predicate returns true. Returns false after `maxMs`. */
  runUntil(until: number | (() => boolean), maxMs?: number): boolean;
  /** Applies a fault now. */
  apply(fault: Fault): void;
  /** Starts a checker that collects its violations. */
  check(checker: Checker): void;
  readonly violations: readonly Violation[];
}

/** Creates a cluster at time 0. For a converged start, all nodes have started. */
export function openTrial(options: TrialOptions): Trial {
  switch (options.design) {
    case 'heartbeat':
      return new ProtocolTrial(heartbeatAdapter, options);
    case 'hearsay':
      return new ProtocolTrial(hearsayAdapter, options);
    case 'serf':
      return new ProtocolTrial(serfAdapter, options);
    case 'cassandra':
      return new ProtocolTrial(cassandraAdapter, options);
    case 'akka':
      return new ProtocolTrial(akkaAdapter, options);
    case 'fabric':
      return new ProtocolTrial(fabricAdapter, options);
    case 'dynamo':
      return new ProtocolTrial(dynamoAdapter, options);
    case 'redis-cluster':
      return new ProtocolTrial(redisClusterAdapter, options);
  }
}

export class ProtocolTrial<
  C,
  M,
  E extends DesignEvent,
  S,
  P extends ListingProtocol<M, E>,
> implements Trial {
  readonly size: number;
  readonly #adapter: DesignAdapter<C, M, E, S, P>;
  readonly #simulation: Simulation<C, M, E, S, P>;
  readonly #hosts: readonly SimHost<P, M, E>[];
  readonly #nodes = new Map<string, number>();
  readonly #starts: { readonly config: C; readonly atMs: number }[] = [];

  constructor(adapter: DesignAdapter<C, M, E, S, P>, options: TrialOptions) {
    const { nodes, seed, loss = 0, tuning = {}, startsAtMs, peers } = options;
    const { seedNodes = options.start === 'converged' ? 0 : 1 } = options;
    this.size = nodes;
    this.#adapter = adapter;
    this.#simulation = new Simulation({
      design: adapter.design,
      seed,
      network: { latency: options.latency ?? LATENCY, loss },
      cpu: cpuModelOf(options),
      wire: options.wire ?? false,
      queue: options.queue ?? 'wheel',
      bury: options.bury ?? false,
    });
    const addresses = Array.from({ length: seedNodes }, (_, node) => addressOf(node));
    const drawn = peers === undefined ? undefined : drawPeers(nodes, peers, seed);
    for (let node = 0; node < nodes; node++) {
      const name = this.nameOf(node);
      const seeds =
        drawn?.[node]!.map((peer) => addressOf(peer)) ??
        addresses.filter((_, seedNode) => seedNode !== node);
      const config = adapter.config(name, seeds, tuning);
      const atMs = startsAtMs?.(node);
      this.#simulation.add(
        name,
        config,
        atMs === undefined ? {} : { atMs, idle: atMs === Infinity },
      );
      this.#nodes.set(name, node);
      this.#starts.push({ config, atMs: atMs ?? 0 });
    }
    this.#hosts = this.#simulation.hosts;
    if (options.start === 'converged') adapter.introduce(this.#hosts);
    if (options.start !== 'introduced') return;
    for (const host of this.#hosts) {
      adapter.introduce(
        [host],
        (drawn?.[host.index] ?? [0]).map((peer) => this.#hosts[peer]!),
      );
    }
  }

  get simulation(): Simulation<C, M, E, S, P> {
    return this.#simulation;
  }

  get elapsedMs(): number {
    return this.#simulation.elapsedMs;
  }

  get counters(): Readonly<Counters> {
    return this.#simulation.counters;
  }

  get cpuMs(): number | undefined {
    return this.#simulation.cpu?.workMs;
  }

  get traceHash(): string {
    return this.#simulation.traceHash;
  }

  nameOf(node: number): string {
    return `${this.#adapter.prefix ?? 'node-'}${node}`;
  }

  nodeOf(name: string): number {
    return this.#nodes.get(name)!;
  }

  members(node: number): Iterable<MemberView> {
    return this.#hosts[node]!.protocol.members();
  }

  checksum(node: number): number {
    return this.#hosts[node]!.protocol.checksum();
  }

  live(node: number): number {
    return this.#hosts[node]!.protocol.live;
  }

  rounds(node: number): number {
    const { config, atMs } = this.#starts[node]!;
    return this.#adapter.rounds(this.#hosts[node]!.protocol, config, this.elapsedMs - atMs);
  }

  watch(listener: (viewer: number, change: StatusChange | undefined) => void): void {
    this.#simulation.on((host: SimHost<P, M, E>, event: E | HostEvent) => {
      listener(host.index, statusChangeOf(event));
    });
  }

  at(atMs: number, run: () => void): void {
    this.#simulation.at(atMs, run);
  }

  runUntil(until: number | (() => boolean), maxMs?: number): boolean {
    return this.#simulation.runUntil(until, maxMs);
  }

  apply(fault: Fault): void {
    this.#simulation.apply(fault);
  }

  check(checker: Checker): void {
    this.#simulation.watch(checker, { collect: true });
  }

  get violations(): readonly Violation[] {
    return this.#simulation.violations;
  }
}

export function cpuModelOf({ cpu }: Pick<TrialOptions, 'cpu'>): CpuModel | undefined {
  return cpu === undefined ? undefined : { quota: cpu };
}

/** Checks if all nodes of a trial list all others as alive. */
export function allAlive(trial: Trial): boolean {
  return listAgreement(trial)(nodesBetween(0, trial.size)) && notAlive(trial).size === 0;
}

/** Names of members that any node lists as suspect, dead or left. */
export function notAlive(trial: Trial): Set<string> {
  const names = new Set<string>();
  for (let node = 0; node < trial.size; node++) {
    for (const { name, status } of trial.members(node)) if (status !== 'alive') names.add(name);
  }
  return names;
}

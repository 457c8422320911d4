/** A simulated cluster that knows who its members are, and the operations that change them. */
import { isLive, Xoshiro128, type Peer } from '../../../core/index.ts';
import type { LatencyModel } from '../../../core/network/latency.ts';
import { addressOf, CLUSTER_DEFAULT, type Simulation } from '../../../sim/simulation.ts';
import { listAgreement, nodesBetween } from '../../designs/list-agreement.ts';
import type { DesignEvent } from '../../designs/status-change.ts';
import { ProtocolTrial, type Trial } from '../../designs/trial.ts';
import type { MemberProtocol, Tuning } from '../../designs/adapter.ts';
import type { BurstDesign } from './burst-designs.ts';
import type { BurstOptions, BurstSetting } from './burst-setting.ts';

/** One data centre, with enough jitter to reorder packets. */
const LATENCY: LatencyModel = { type: 'uniform', minMs: 0.2, maxMs: 2 };
/** Staggers the members' probes and gossip. */
const STARTS_WITHIN_MS = 1000;
/** A merge also depends on the reconnect timers, of which Serf's is the longest. */
const MERGE_STARTS_WITHIN_MS = 30_000;

/** The part of a {@link DesignCluster} that is the same for all designs. */
export type BurstCluster = Omit<
  DesignCluster<unknown, unknown, DesignEvent, unknown, MemberProtocol<unknown, DesignEvent>>,
  'simulation'
>;

export class DesignCluster<C, M, E extends DesignEvent, S, P extends MemberProtocol<M, E>> {
  readonly trial: Trial;
  readonly simulation: Simulation<C, M, E, S, P>;
  readonly #design: BurstDesign<C, M, E, S, P>;
  readonly #tagBytes: number;
  readonly #tuning: Tuning;
  /** Nodes that run and aren't leaving. */
  readonly #members: Set<number>;
  #memberList: readonly number[] | undefined;
  readonly #failed = new Set<Peer>();
  #crashed: number | undefined;
  readonly #agree: (nodes: readonly number[]) => boolean;

  /** Of `size` nodes, the first `running` start with complete lists. */
  constructor(
    design: BurstDesign<C, M, E, S, P>,
    options: BurstOptions & BurstSetting,
    { running, size }: { readonly running: number; readonly size: number },
  ) {
    const random = new Xoshiro128(options.seed, 'starts');
    const withinMs = options.change === 'merge' ? MERGE_STARTS_WITHIN_MS : STARTS_WITHIN_MS;
    this.#design = design;
    this.#tagBytes = options.tagBytes;
    this.#tuning = design.withTags(options.tuning ?? {}, options.tagBytes);
    const trial = new ProtocolTrial(design.adapter, {
      ...options,
      nodes: size,
      latency: options.latency ?? LATENCY,
      start: 'seeded',
      seedNodes: 0,
      startsAtMs: (node) => (node < running ? random.float() * withinMs : Infinity),
      tuning: this.#tuning,
      bury: true,
    });
    this.trial = trial;
    this.simulation = trial.simulation;
    this.#members = new Set(nodesBetween(0, running));
    this.#agree = listAgreement({
      live: (node) => trial.live(node) - Number(this.#listsCrashed(node)),
      checksum: (node) => {
        const { protocol } = this.simulation.host(node);
        const ignored = this.#listsCrashed(node)
          ? design.hashOf(protocol, trial.nameOf(this.#crashed!))
          : 0;
        return (design.checksum(protocol) - ignored) | 0;
      },
    });
    trial.runUntil(withinMs);
    design.adapter.introduce(this.simulation.hosts.slice(0, running));
    if (options.tombstones)
      this.#preload(this.members, design.departures!(this.simulation.host(0), options.tombstones));
  }

  get members(): readonly number[] {
    return (this.#memberList ??= [...this.#members]);
  }

  isMember(node: number): boolean {
    return this.#members.has(node);
  }

  /** True if all members list exactly each other's newest versions, ignoring the crashed one. */
  agrees(): boolean {
    return this.#agree(this.members);
  }

  listsAsLive(viewer: number, node: number): boolean {
    const { protocol } = this.simulation.host(viewer);
    return isLive(this.#design.statusOf(protocol, this.trial.nameOf(node)) ?? 'left');
  }

  isListed(node: number): boolean {
    return this.members.some((viewer) => viewer !== node && this.listsAsLive(viewer, node));
  }

  /** In a design without watches, it's enough that another member could probe the node. */
  isWatched(node: number): boolean {
    if (!this.#design.hasWatches) return this.isListed(node);
    const { watchers } = this.simulation.host(node);
    return watchers.some((watcher) => this.isMember(watcher));
  }

  hasFailed(instance: Peer): boolean {
    return this.#failed.has(instance);
  }

  /** Starts a process that joins through the first `seeds` nodes. */
  start(node: number, seeds: number): void {
    const host = this.simulation.host(node);
    const addresses = nodesBetween(0, seeds).map(addressOf);
    const { address, name: member } = host;
    const config = this.#design.adapter.config(member, addresses, this.#tuning);
    host.startInstance({ config, member, cluster: CLUSTER_DEFAULT, address, saved: 'kept' });
    this.#members.add(node);
    this.#memberList = undefined;
  }

  changeTags(node: number): void {
    const host = this.simulation.host(node);
    host.call((protocol, env) => this.#design.changeTags(protocol, env, this.#tagBytes));
  }

  leave(node: number): void {
    this.#remove(node);
    this.simulation.host(node).call((protocol, env) => protocol.leave(env));
  }

  fail(node: number, type: 'crash' | 'power-off'): void {
    const { name, self } = this.simulation.host(node);
    this.#remove(node);
    this.#failed.add(self);
    if (type === 'crash') this.#crashed = node;
    this.trial.apply({ type, node: name });
  }

  /** Cuts off the nodes from `first` on. Skips detection: the sides list each other as dead. */
  split(first: number): void {
    const [lower, upper] = [this.members.slice(0, first), this.members.slice(first)];
    const deathsOf = (side: readonly number[]): M =>
      this.#design.deaths(side.map((node) => this.simulation.host(node).protocol));
    this.trial.apply({ type: 'partition', groups: [upper.map((node) => this.trial.nameOf(node))] });
    this.#preload(lower, deathsOf(upper));
    this.#preload(upper, deathsOf(lower));
  }

  /** Lets nodes accept gossip as their own finding. Loading members empties their queues again. */
  #preload(nodes: readonly number[], gossip: M): void {
    for (const node of nodes) {
      this.simulation.host(node).call((protocol, env) => {
        protocol.receive(env, env.self, gossip);
        protocol.loadMembers(env, []);
      });
    }
  }

  #listsCrashed(viewer: number): boolean {
    return this.#crashed !== undefined && this.listsAsLive(viewer, this.#crashed);
  }

  #remove(node: number): void {
    this.#members.delete(node);
    this.#memberList = undefined;
  }
}

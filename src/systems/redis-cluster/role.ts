/** Epochs, slots and elections: what one node is, and which slots it takes. */
import type { ClusterNode } from './cluster-node.ts';
import type { RedisClusterConfig } from './config.ts';
import type { ClusterHeader } from './messages.ts';
import { equalSlots, parseSlots, slotsOf, type SlotSet, NO_SLOTS } from './slots.ts';

export class ClusterRole {
  readonly owners = new SlotOwners();
  readonly #name: string;
  /** The other nodes. */
  readonly #nodes: ReadonlyMap<string, ClusterNode>;
  readonly #electionMs: number;
  /** Name of the master of a replica. */
  master: string | undefined;
  configEpoch = 0;
  currentEpoch = 0;
  votedEpoch = 0;
  /** Time at which this replica asks for votes, or has asked. */
  #voteMs = -Infinity;
  /** Epoch in which it asked; 0: it has not. */
  #electionEpoch = 0;
  readonly #votes = new Set<string>();

  constructor(config: RedisClusterConfig, nodes: ReadonlyMap<string, ClusterNode>) {
    const { name, nodeTimeoutMs, replicaOf, slots } = config;
    this.#name = name;
    this.#nodes = nodes;
    this.#electionMs = Math.max(2 * nodeTimeoutMs, 2000);
    this.master = replicaOf || undefined;
    this.owners.assign(slotsOf(parseSlots(slots)), name);
  }

  get isMaster(): boolean {
    return this.master === undefined;
  }

  /** Slots of this node, or of its master. */
  get slots(): SlotSet {
    return this.owners.slotsOf(this.master ?? this.#name);
  }

  /** Only a master with slots votes. */
  get canVote(): boolean {
    return this.isMaster && this.owners.hasSlots(this.#name);
  }

  get majority(): number {
    return Math.floor(this.owners.masters / 2) + 1;
  }

  /** Takes slots in an epoch above all others. */
  take(slots: Iterable<number>, epoch = ++this.currentEpoch): void {
    this.owners.assign(slots, this.#name);
    this.master = undefined;
    this.configEpoch = epoch;
  }

  /** Gives slots to the master that claims them in the latest epoch. */
  handleClaim(node: ClusterNode, { configEpoch, slots }: ClusterHeader): void {
    // Two masters with one epoch: the first by name takes another.
    if (configEpoch === this.configEpoch && this.isMaster && this.#name < node.name)
      this.configEpoch = ++this.currentEpoch;
    node.configEpoch = Math.max(node.configEpoch, configEpoch);
    if (equalSlots(slots, this.owners.slotsOf(node.name))) return;
    const followed = this.master ?? this.#name;
    const hadSlots = this.owners.hasSlots(followed);
    const taken = [...slotsOf(slots)].filter((slot) => this.#epochOf(slot) < configEpoch);
    this.owners.assign(taken, node.name);
    // A master that has lost all its slots becomes a replica of the one that took them.
    if (hadSlots && !this.owners.hasSlots(followed)) this.master = node.name;
  }

  /** Returns a node that owns one of the claimed slots in a later epoch. */
  laterOwner({ configEpoch, slots }: ClusterHeader): string | undefined {
    for (const slot of slotsOf(slots))
      if (this.#epochOf(slot) > configEpoch) return this.owners.ownerOf(slot);
    return undefined;
  }

  /**
   * The next step of a replica after a failure of its master.
   *
   * @param random a number from 0 to 1
   * @param rank number of replicas that go first
   */
  nextElectionStep(now: number, random: number, rank: number): 'wait' | 'ask' | 'promote' {
    if (now - this.#voteMs > 2 * this.#electionMs) {
      this.#voteMs = now + ELECTION_DELAY_MS * (1 + random) + rank * RANK_DELAY_MS;
      this.#electionEpoch = 0;
      this.#votes.clear();
    }
    if (now < this.#voteMs || now - this.#voteMs > this.#electionMs) return 'wait';
    if (this.#electionEpoch === 0) {
      this.#electionEpoch = ++this.currentEpoch;
      return 'ask';
    }
    if (this.#votes.size < this.majority) return 'wait';
    this.#voteMs = -Infinity;
    this.take(slotsOf(this.slots), this.#electionEpoch);
    return 'promote';
  }

  addVote(master: string, epoch: number): void {
    const isCounted = this.#electionEpoch > 0 && epoch >= this.#electionEpoch;
    if (isCounted && this.owners.hasSlots(master)) this.#votes.add(master);
  }

  /** Epoch of the owner of a slot; below all others if there is none. */
  #epochOf(slot: number): number {
    const owner = this.owners.ownerOf(slot) ?? '';
    return owner === this.#name ? this.configEpoch : (this.#nodes.get(owner)?.configEpoch ?? -1);
  }
}

/** Time for the other masters to learn of the failure. */
const ELECTION_DELAY_MS = 500;
const RANK_DELAY_MS = 1000;

/** The owner of each slot in the view of one node. */
class SlotOwners {
  readonly #owners = new Map<number, string>();
  readonly #slots = new Map<string, SlotSet>();

  /** Number of masters that own slots. Only they vote. */
  get masters(): number {
    return this.#slots.size;
  }

  /** Number of slots that have an owner. */
  get assigned(): number {
    return this.#owners.size;
  }

  ownerOf(slot: number): string | undefined {
    return this.#owners.get(slot);
  }

  hasSlots(name: string): boolean {
    return this.#slots.has(name);
  }

  slotsOf(name: string): SlotSet {
    return this.#slots.get(name) ?? NO_SLOTS;
  }

  assign(slots: Iterable<number>, name: string): void {
    const changed = new Map<string, SlotSet>([[name, this.slotsOf(name).slice()]]);
    for (const slot of slots) {
      const before = this.#owners.get(slot);
      if (before !== undefined) {
        if (!changed.has(before)) changed.set(before, this.slotsOf(before).slice());
        changed.get(before)![slot >> 3]! &= ~(1 << (slot & 7));
      }
      changed.get(name)![slot >> 3]! |= 1 << (slot & 7);
      this.#owners.set(slot, name);
    }
    for (const [owner, set] of changed) {
      if (set.some((byte) => byte !== 0)) this.#slots.set(owner, set);
      else this.#slots.delete(owner);
    }
  }
}

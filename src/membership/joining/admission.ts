/**
 * A joining node, from a seed's acceptance until the end of its member list. In a crowd that takes
 * a few hundred milliseconds, during which the seed may fail.
 *
 * Each step of the join, an acceptance or a page, restarts a one-second timer, on which the node
 * pings the seed. If that gets no answer in another second, the seed is lost, and the node asks the
 * contacts from its invitation. A seed that answers is only busy, and is asked again later.
 */
import { BoundedMap, type Address, type NodeId, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';
import { routeOf, type Route } from '../wire/member-codec.ts';

export class Admission {
  /** The first seed to accept this node. Undefined once the admission has lapsed. */
  #seed: Route | undefined;
  /** Members that a seed has named in its invitation to a wave. */
  contacts: readonly Address[] = [];
  lapses = 0;
  readonly #list: MemberList;
  /** All seeds that had the data when they accepted this node, even before a lapse. */
  readonly #readySeeds = new BoundedMap<NodeId, true>(READY_SEEDS_MAX);
  /** Pings since the last step. */
  #pings = 0;
  #awaitsAck = false;

  constructor(list: MemberList) {
    this.#list = list;
  }

  get hasSeed(): boolean {
    return this.#seed !== undefined;
  }

  /** True if the seed has ignored the last ping. */
  get isSeedLost(): boolean {
    return this.hasSeed && this.#awaitsAck;
  }

  isSeed(peer: Peer): boolean {
    return this.#list.book.nodeIdOf(peer) === this.#seed?.nodeId;
  }

  setSeed(seed: Peer): void {
    this.#seed = routeOf(this.#list.book, seed);
  }

  noteReadySeed(seed: Peer): void {
    this.#readySeeds.set(this.#list.book.nodeIdOf(seed), true);
  }

  /** True if this node's join ends with the list of that one. */
  awaitsListOf(peer: Peer): boolean {
    return this.isSeed(peer) || this.#readySeeds.has(this.#list.book.nodeIdOf(peer));
  }

  noteStep(): void {
    this.#pings = 0;
    this.#awaitsAck = false;
  }

  /** Returns false if it's time to ask again instead. */
  pingSeed(env: MembershipEnv): boolean {
    const seed = this.#seed;
    if (seed === undefined || this.#awaitsAck || this.#pings === PINGS_MAX) return false;
    this.#pings++;
    this.#awaitsAck = true;
    env.send(this.#list.book.peer(seed.address, seed.nodeId), {
      type: 'ping',
      seq: this.#list.nextSeq(),
      updates: [],
    });
    return true;
  }

  handleAck(from: Peer): void {
    if (this.isSeed(from)) this.#awaitsAck = false;
  }

  lapse(): void {
    if (this.hasSeed) this.lapses++;
    this.#seed = undefined;
  }
}

/** A busy seed then has twice as long as it takes to serve a node that its wave has missed. */
const PINGS_MAX = 2;
/** As many as one round of join requests can reach. */
const READY_SEEDS_MAX = 64;

/**
 * A joining node, from a seed's acceptance until the end of its member list. In a crowd that takes
 * a few hundred milliseconds, during which the seed may fail.
 *
 * Each step of the join, an acceptance or a page, restarts a deadline. Halfway to it, the node
 * pings the seed. If the deadline passes, the admission lapses and the node asks again: its seeds
 * if this one has answered and so is only busy, and otherwise the contacts from its invitation.
 */
import { BoundedMap, type Address, type NodeId, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';

export class Admission {
  /** The first seed to accept this node. Undefined once the admission has lapsed. */
  seed: Peer | undefined;
  /** Members that a seed has named in its invitation to a wave. */
  contacts: readonly Address[] = [];
  lapses = 0;
  readonly #list: MemberList;
  /** All seeds that had the data when they accepted this node, even before a lapse. */
  readonly #readySeeds = new BoundedMap<NodeId, true>(READY_SEEDS_MAX);
  /** The ping since the last step. */
  #ping: 'unsent' | 'sent' | 'acked' = 'unsent';

  constructor(list: MemberList) {
    this.#list = list;
  }

  /** True if the seed has ignored the ping. */
  get isSeedLost(): boolean {
    return this.seed !== undefined && this.#ping === 'sent';
  }

  noteReadySeed(seed: Peer): void {
    this.#readySeeds.set(this.#list.book.nodeIdOf(seed), true);
  }

  /** True if this node's join ends with the list of that one. */
  awaitsListOf(peer: Peer): boolean {
    return peer === this.seed || this.#readySeeds.has(this.#list.book.nodeIdOf(peer));
  }

  noteStep(): void {
    this.#ping = 'unsent';
  }

  /** Returns false if there is no seed, or it has been pinged since the last step. */
  pingSeed(env: MembershipEnv): boolean {
    if (this.seed === undefined || this.#ping !== 'unsent') return false;
    this.#ping = 'sent';
    env.send(this.seed, { type: 'ping', seq: this.#list.nextSeq(), updates: [] });
    return true;
  }

  handleAck(from: Peer): void {
    if (from === this.seed && this.#ping === 'sent') this.#ping = 'acked';
  }

  lapse(): void {
    if (this.seed !== undefined) this.lapses++;
    this.seed = undefined;
  }
}

/** As many as one round of join requests can reach. */
const READY_SEEDS_MAX = 64;

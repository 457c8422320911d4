import { ANYONE, NOBODY, slotOf } from '../contract/identity.ts';
import type { Address, Book, NodeId, Peer } from '../contract/identity.ts';
import { assert } from '../errors.ts';
import { RouteIndex } from './route-index.ts';

/** A Peer is slot + reuse count · 2^24. */
const SLOTS_MAX = 2 ** 24;

/** Twice the size of the largest planned cluster with full membership. */
const KEPT_MAX = 65_536;

export interface BookOptions {
  /** Maximum number of kept routes. Default 65,536. */
  readonly keptMax?: number;
  /** True for a simulation: routes never lapse, and their number has no limit. Default false. */
  readonly permanent?: boolean;
}

/** Counts of the routes in an address table. */
export interface BookStats {
  /** Routes in the book, also those that lapse after the handler. */
  readonly routes: number;
  readonly kept: number;
  /** Largest number of routes so far. */
  readonly slots: number;
  /** Number of calls of `keep` that returned false. */
  readonly refused: number;
}

/**
 * Address book of a process or a simulation.
 *
 * A route lapses when the handler that interned it has returned, unless `keep` holds it. So random
 * input cannot fill the book. The slot of a lapsed route is used again with a higher reuse count,
 * so no Peer is used twice. The number of kept routes is limited.
 */
export class RouteBook implements Book {
  readonly #index = new RouteIndex();
  readonly #permanent: boolean;
  readonly #keptMax: number;
  readonly #free: number[] = [];
  readonly #unkept: Peer[] = [];
  /** Indexed by slot, like `#reuseCounts`. */
  readonly #keepCounts: number[] = [];
  readonly #reuseCounts: number[] = [];
  #handlerDepth = 0;
  #kept = 0;
  #refused = 0;

  constructor(options: BookOptions = {}) {
    this.#permanent = options.permanent ?? false;
    this.#keptMax = this.#permanent ? SLOTS_MAX : (options.keptMax ?? KEPT_MAX);
  }

  get stats(): BookStats {
    const { count } = this.#index;
    const slots = this.#keepCounts.length;
    return { routes: count, kept: this.#kept, slots, refused: this.#refused };
  }

  peer(address: Address, nodeId: NodeId): Peer {
    const slot = this.#index.find(address, nodeId);
    return slot < 0 ? this.#add(address, nodeId) : this.#peerAtSlot(slot);
  }

  /** Returns `NOBODY` if the route is not in the book. */
  find(address: Address, nodeId: NodeId): Peer {
    const slot = this.#index.find(address, nodeId);
    return slot < 0 ? NOBODY : this.#peerAtSlot(slot);
  }

  addressOf(peer: Peer): Address {
    return this.#index.addresses[this.#slotOf(peer)]!;
  }

  nodeIdOf(peer: Peer): NodeId {
    return this.#index.nodeIds[this.#slotOf(peer)]!;
  }

  anyoneAt(peer: Peer): Peer {
    return this.isAnyone(peer) ? peer : this.peer(this.addressOf(peer), ANYONE);
  }

  isAnyone(peer: Peer): boolean {
    return this.nodeIdOf(peer) === ANYONE;
  }

  /** False if the route has lapsed. */
  has(peer: Peer): boolean {
    return peer >= 0 && this.#peerAtSlot(slotOf(peer)) === peer;
  }

  /** Number of `keep` and `pin` calls without a `forget`. */
  keepCount(peer: Peer): number {
    return this.#keepCounts[this.#slotOf(peer)]!;
  }

  /**
   * Holds a route beyond its handler, until `forget`. Calls are counted. False: the book is full.
   */
  keep(peer: Peer): boolean {
    const slot = this.#slotOf(peer);
    if (this.#keepCounts[slot] === 0 && this.#kept >= this.#keptMax) {
      this.#refused++;
      return false;
    }
    this.#countKeep(slot);
    return true;
  }

  /** Like `keep`, but without a limit. For the host, which limits its routes itself. */
  pin(peer: Peer): void {
    this.#countKeep(this.#slotOf(peer));
  }

  /** Ends one `keep` or `pin`. After the last one the route lapses with the current handler. */
  forget(peer: Peer): void {
    const slot = this.#slotOf(peer);
    const remaining = this.#keepCounts[slot]! - 1;
    assert(remaining >= 0, 'forget: the peer is not kept');
    this.#keepCounts[slot] = remaining;
    if (remaining > 0) return;
    this.#kept--;
    if (!this.#permanent) this.#unkept.push(peer);
  }

  /** Call before a handler. Handlers of several nodes of one process can be nested. */
  startHandler(): void {
    this.#handlerDepth++;
  }

  /** Call after a handler. After the outermost one, all routes that are not kept lapse. */
  endHandler(): void {
    this.#handlerDepth--;
    assert(this.#handlerDepth >= 0, 'endHandler without startHandler');
    const unkept = this.#unkept;
    if (this.#handlerDepth > 0 || unkept.length === 0) return;
    for (const peer of unkept) {
      const slot = slotOf(peer);
      // A route is listed twice if it was kept and forgotten in between.
      if (this.#keepCounts[slot]! > 0 || this.#peerAtSlot(slot) !== peer) continue;
      this.#index.remove(slot);
      this.#reuseCounts[slot]!++;
      this.#free.push(slot);
    }
    unkept.length = 0;
  }

  #countKeep(slot: number): void {
    if (this.#keepCounts[slot]!++ === 0) this.#kept++;
  }

  #add(address: Address, nodeId: NodeId): Peer {
    const slot = this.#free.pop() ?? this.#keepCounts.push(0) - 1;
    assert(slot < SLOTS_MAX, 'the address book is full');
    this.#reuseCounts[slot] ??= 0;
    this.#index.add(slot, address, nodeId);
    const peer = this.#peerAtSlot(slot);
    if (!this.#permanent) this.#unkept.push(peer);
    return peer;
  }

  #peerAtSlot(slot: number): Peer {
    return slot + this.#reuseCounts[slot]! * SLOTS_MAX;
  }

  #slotOf(peer: Peer): number {
    assert(this.has(peer), 'the peer has lapsed: call keep for use in later handlers');
    return slotOf(peer);
  }
}

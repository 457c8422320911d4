import { assert, type Address, type Book, type NodeId, type Peer } from '../../core/index.ts';

/**
 * An address book that enforces the lifetime of routes: a Peer received in a handler is valid until
 * the handler returns, unless the protocol keeps it. A live host would drop an expired route; this
 * book throws an InvariantError.
 *
 * Messages must be sent as bytes, because only decoding shows which routes a message contains.
 */
export class RouteLifetimeChecker implements Book {
  readonly #book: Book;
  /** The node that runs a handler now. */
  #node: number | undefined;
  #self: Peer = -1;
  readonly #seen = new Set<Peer>();
  readonly #kept = new Map<number, Map<Peer, number>>();
  /** Routes interned by `create` stay valid until `start` returns. */
  readonly #seenInCreate = new Map<number, ReadonlySet<Peer>>();

  constructor(book: Book) {
    this.#book = book;
  }

  peer(address: Address, nodeId: NodeId): Peer {
    return this.#noteSeen(this.#book.peer(address, nodeId));
  }

  addressOf(peer: Peer): Address {
    this.checkRoute(peer);
    return this.#book.addressOf(peer);
  }

  nodeIdOf(peer: Peer): NodeId {
    this.checkRoute(peer);
    return this.#book.nodeIdOf(peer);
  }

  anyoneAt(peer: Peer): Peer {
    this.checkRoute(peer);
    return this.#noteSeen(this.#book.anyoneAt(peer));
  }

  /**
   * Starts a new instance of a node, which keeps no routes yet. All routes seen since the last
   * handler were interned by `create`.
   */
  resetNode(node: number): void {
    this.#kept.delete(node);
    this.#seenInCreate.set(node, new Set(this.#seen));
  }

  /** Starts a handler; `from` is the route passed to it. */
  enterHandler(node: number, self: Peer, from: Peer | undefined): void {
    this.#node = node;
    this.#self = self;
    if (from !== undefined) this.#seen.add(from);
  }

  endStart(node: number): void {
    this.#seenInCreate.delete(node);
  }

  leaveHandler(): void {
    this.#node = undefined;
    this.#seen.clear();
  }

  /** Fails if the running node may not use a route. */
  checkRoute(peer: Peer): void {
    if (this.#node === undefined || peer === this.#self || this.#seen.has(peer)) return;
    if (this.#kept.get(this.#node)?.has(peer) === true) return;
    const isFromCreate = this.#seenInCreate.get(this.#node)?.has(peer) === true;
    assert(isFromCreate, `peer ${peer} was neither kept nor seen in this handler`);
  }

  keep(peer: Peer): void {
    this.checkRoute(peer);
    this.#keep(this.#node!, peer);
  }

  /** Keeps the previous own route of a node that changes its address, until the instance ends. */
  keepOwnRoute(node: number, self: Peer): void {
    this.#keep(node, self);
  }

  forget(peer: Peer): void {
    const kept = this.#kept.get(this.#node!);
    const count = kept?.get(peer) ?? 0;
    assert(count > 0, `cannot forget peer ${peer}, because it was not kept`);
    if (count > 1) kept!.set(peer, count - 1);
    else kept!.delete(peer);
    this.#seen.add(peer);
  }

  #keep(node: number, peer: Peer): void {
    const kept = this.#kept.get(node) ?? new Map<Peer, number>();
    this.#kept.set(node, kept);
    kept.set(peer, (kept.get(peer) ?? 0) + 1);
  }

  #noteSeen(peer: Peer): Peer {
    this.#seen.add(peer);
    return peer;
  }
}

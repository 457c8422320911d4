import type { RouteBook } from '../../core/transport/route-book.ts';
import { assert, type NodeId, type Peer } from '../../core/index.ts';

/**
 * The routes that one instance keeps. The route book belongs to the whole process, so an instance
 * releases its routes when it ends.
 */
export class RetainedRoutes {
  readonly #book: RouteBook;
  /** How often each route is kept. */
  readonly #counts = new Map<Peer, number>();
  /** The number of kept routes to each nodeId. */
  readonly #routesByNode = new Map<NodeId, number>();

  constructor(book: RouteBook) {
    this.#book = book;
  }

  /** True if a route to this nodeId is kept. */
  includes(nodeId: NodeId): boolean {
    return this.#routesByNode.has(nodeId);
  }

  /** Returns false if the book is full. */
  keep(peer: Peer): boolean {
    if (!this.#book.keep(peer)) return false;
    const count = this.#counts.get(peer) ?? 0;
    this.#counts.set(peer, count + 1);
    if (count === 0) this.#countRoute(peer, 1);
    return true;
  }

  forget(peer: Peer): void {
    const count = this.#counts.get(peer) ?? 0;
    assert(count > 0, 'forget: keep was not called for this peer');
    if (count === 1) {
      this.#counts.delete(peer);
      this.#countRoute(peer, -1);
    } else {
      this.#counts.set(peer, count - 1);
    }
    this.#book.forget(peer);
  }

  release(): void {
    for (const [peer, count] of this.#counts) {
      for (let i = 0; i < count; i++) this.#book.forget(peer);
    }
    this.#counts.clear();
    this.#routesByNode.clear();
  }

  #countRoute(peer: Peer, by: 1 | -1): void {
    const nodeId = this.#book.nodeIdOf(peer);
    const count = (this.#routesByNode.get(nodeId) ?? 0) + by;
    if (count === 0) this.#routesByNode.delete(nodeId);
    else this.#routesByNode.set(nodeId, count);
  }
}

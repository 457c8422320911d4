import { RouteBook } from '../../core/transport/route-book.ts';
import type { Codec, Design, Membership, Protocol } from '../../core/index.ts';
import { nodeCrypto } from './system-random.ts';

/** Data of a design that all nodes of the process share, so that equal data is stored once. */
export interface SharedDesign<M, S> {
  readonly book: RouteBook;
  readonly shared: S;
  readonly codec: Codec<M>;
}

const book = new RouteBook();
const sharedDesigns = new WeakMap<object, SharedDesign<unknown, unknown>>();

/** Returns the same object for each call with the same design. */
export function sharedContextOf<C, M, E, S, P extends Protocol<M, E> & Membership>(
  design: Design<C, M, E, S, P>,
): SharedDesign<M, S> {
  // A value has the types of its key.
  const existing = sharedDesigns.get(design) as SharedDesign<M, S> | undefined;
  if (existing !== undefined) return existing;
  const shared = design.share(book, nodeCrypto);
  const created: SharedDesign<M, S> = { book, shared, codec: design.codec(shared) };
  sharedDesigns.set(design, created);
  return created;
}

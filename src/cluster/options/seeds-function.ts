/** The option `seeds` as a function. */
import { badArgument, checkFunction } from '../../core/arguments.ts';
import { EXPIRY_MS_MIN } from '../../features/locks/lists/polled-list.ts';
import type { ListEntry } from '../../features/locks/lists/renewals.ts';
import type { Signal } from '../../membership/api/node-handle.ts';

/** Argument passed to a {@link SeedsFunction}. */
export interface SeedsRequest {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Address at which other members reach this node, such as `10.0.0.4:7946`. */
  readonly address: string;
  /** Key for this node's entry. It changes on every join, and whenever `address` changes. */
  readonly id: string;
  /** Aborted when the node stops waiting for the result. */
  readonly signal: Signal;
}

/**
 * Returns seeds such as `10.0.0.4:7946` or `db.internal`. If the result contains no other node,
 * this node starts a new cluster. It calls the function again periodically until it leaves.
 */
export interface SeedsFunction {
  /** Returns the addresses to join through. */
  (request: SeedsRequest): readonly string[] | PromiseLike<readonly string[]>;
  /**
   * Declares that the result lists every process, which enables locks. Each call must first store
   * `address` under `id` with this TTL, then return the addresses of all unexpired entries. Both
   * steps must use the same store, never a replica or a cache. The value is in ms and must be at
   * least 10,000.
   */
  readonly expiryMs?: number | undefined;
  /** Removes the entry for `id`. Called after the node has closed its sockets. */
  readonly remove?: ((request: SeedsRequest) => unknown) | undefined;
}

/** What a function of this package learns beside the request. Not public. */
export interface NodeSeedsRequest extends SeedsRequest {
  /** The option `referee` of the node. */
  readonly referee?: object | undefined;
}

/** What a function of this package can tell beside the addresses. Not public. */
export interface SeedsResult extends ReadonlyArray<string> {
  /** True if every entry belongs to a process with the referee of this one. */
  readonly isRefereed?: boolean | undefined;
  /** Doubts about the set-up. The node logs each text once. */
  readonly warnings?: readonly string[] | undefined;
  /** The entries, oldest first. One that is being renewed proves that its process runs. */
  readonly listEntries?: readonly ListEntry[] | undefined;
}

/** The notes are not enumerable, so that the result still equals a plain list. */
export function withNotes(
  addresses: string[],
  notes: Omit<SeedsResult, keyof string[]>,
): SeedsResult {
  for (const [name, value] of Object.entries(notes)) {
    Object.defineProperty(addresses, name, { value });
  }
  return addresses;
}

/** @throws UsageError BAD_OPTION */
export function checkExpiry(what: string, ms: unknown): void {
  if (typeof ms === 'number' && ms >= EXPIRY_MS_MIN && ms <= EXPIRY_MS_MAX) return;
  throw badArgument(`${what}: expiryMs`, `expected ${EXPIRY_MS_MIN} to ${EXPIRY_MS_MAX}`);
}

/**
 * Takes a function out of the options, because their schema also reads files and flags.
 *
 * @throws UsageError BAD_OPTION
 */
export function splitSeedsFunction(options: {
  readonly seeds?: unknown;
}): [rest: object, seeds: SeedsFunction | undefined] {
  if (typeof options?.seeds !== 'function') return [options, undefined];
  const seeds = options.seeds as SeedsFunction;
  if (seeds.expiryMs !== undefined) checkExpiry('seeds', seeds.expiryMs);
  if (seeds.remove !== undefined) checkFunction('seeds: remove', seeds.remove);
  return [{ ...options, seeds: undefined }, seeds];
}

/** A machine that has lost power can block all locks for this long. */
const EXPIRY_MS_MAX = 3_600_000;

/** The option `referee`: a store for one record, which decides who grants the locks. */
import { badArgument, isObject } from '../../core/arguments.ts';
import type { Signal } from '../../membership/api/node-handle.ts';
import type { SeedsFunction } from './seeds-function.ts';

/**
 * An external store that decides which process grants locks. Implement it to use a database other
 * than Postgres, and verify it with `refereeTests` from `hearsay/testing`.
 *
 * It stores one string per cluster, and replaces it only if it hasn't changed (compare-and-swap).
 * It must never lose an acknowledged write. A method that can't complete must reject with a message
 * that says why.
 */
export interface Referee {
  /** Returns the record as of the last acknowledged write, never from a replica or a cache. */
  read(request: RefereeRequest): PromiseLike<RefereeAnswer>;
  /**
   * Stores `text` if the record still has this `version`, or if there's no record and `version` is
   * undefined. If several calls pass the same version, at most one succeeds. The others return an
   * undefined `record`.
   */
  replace(request: RefereeRequest & RefereeChange): PromiseLike<RefereeAnswer>;
  /** Discovers the other processes, unless the node has its own seeds. */
  readonly seeds?: SeedsFunction | undefined;
}

/** Argument passed to {@link Referee} methods. */
export interface RefereeRequest {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Aborted when the node stops waiting for the result. */
  readonly signal: Signal;
}

/** The write requested from {@link Referee.replace}. */
export interface RefereeChange {
  /** Version of the record to replace. Undefined to create the record. */
  readonly version: string | undefined;
  /**
   * A JSON string, usually under 1 kB and at most 250 kB. The same string is never written twice.
   */
  readonly text: string;
}

/** Result of {@link Referee} methods. */
export interface RefereeAnswer {
  /** The stored record. Undefined if there is none, or if `replace` didn't write. */
  readonly record: RefereeRecord | undefined;
  /** The referee's clock, if it has one, in ms since 1970. It limits the damage from clock skew. */
  readonly wallMs?: number | undefined;
}

/** What a referee of this package can tell beside the record. Not public. */
export interface OwnAnswer extends RefereeAnswer {
  /** A doubt about the set-up. The node logs it once. */
  readonly warning?: string | undefined;
}

/** What a {@link Referee} stores for one cluster. */
export interface RefereeRecord {
  /** The string from the last write, unchanged. */
  readonly text: string;
  /**
   * Changes on every write. Never reuse a version for a different string, even after a deletion.
   */
  readonly version: string;
}

/**
 * Takes the referee out of the options, because their schema also reads files and flags.
 *
 * @throws UsageError BAD_OPTION
 */
export function splitReferee<T extends { readonly referee?: unknown }>(
  options: T,
): [rest: Omit<T, 'referee'>, referee: Referee | undefined] {
  if (!isObject(options) || !('referee' in options)) return [options, undefined];
  const { referee, ...rest } = options;
  if (referee === undefined || isReferee(referee)) return [rest, referee];
  throw badArgument(
    'referee',
    'pass postgresReferee({ connectionString }), or an object with read and replace',
  );
}

function isReferee(value: unknown): value is Referee {
  const { read, replace } = (value ?? {}) as Partial<Record<keyof Referee, unknown>>;
  return typeof read === 'function' && typeof replace === 'function';
}

/** The option `referee`: a store for one record, which decides who grants the locks. */
import { badArgument, isObject } from '../../core/arguments.ts';
import type { Signal } from '../../membership/api/node-handle.ts';
import type { SeedsFunction } from './seeds-function.ts';

/**
 * A store that decides which process grants locks. Implement it to use a database other than
 * Postgres, and check it with `refereeTests` of `hearsay/testing`.
 *
 * It keeps one text for each cluster, and replaces it only if it is unchanged (compare-and-swap).
 * It must never lose a write that it has confirmed. A method that cannot answer rejects, and its
 * message says why.
 */
export interface Referee {
  /** Returns the record as of the last confirmed write, never from a replica or a cache. */
  read(request: RefereeRequest): PromiseLike<RefereeAnswer>;
  /**
   * Stores `text` if the record still has this `version`, or if both are missing. Of several calls
   * with one version, at most one succeeds. The answer to the others has no `record`.
   */
  replace(request: RefereeRequest & RefereeChange): PromiseLike<RefereeAnswer>;
  /** Finds the other processes, unless the node has seeds of its own. */
  readonly seeds?: SeedsFunction | undefined;
}

/** Argument of the methods of a {@link Referee}. */
export interface RefereeRequest {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Aborted when the node no longer waits for the answer. */
  readonly signal: Signal;
}

/** The write that {@link Referee.replace} is asked for. */
export interface RefereeChange {
  /** Version of the record to replace. Undefined to create the record. */
  readonly version: string | undefined;
  /** JSON, usually of less than 1 kB and at most 250 kB. No text is written twice. */
  readonly text: string;
}

/** Result of the methods of a {@link Referee}. */
export interface RefereeAnswer {
  /** The stored record. Undefined if there is none, or if `replace` has stored nothing. */
  readonly record: RefereeRecord | undefined;
  /** Clock of the referee in ms since 1970, if it has one. It limits the harm of a wrong clock. */
  readonly wallMs?: number | undefined;
}

/** What a referee of this package can tell beside the record. Not public. */
export interface OwnAnswer extends RefereeAnswer {
  /** A doubt about the set-up. The node logs it once. */
  readonly warning?: string | undefined;
}

/** What a {@link Referee} stores for one cluster. */
export interface RefereeRecord {
  /** The text of the last write, unchanged. */
  readonly text: string;
  /** Changes with each write. Never reuse a version for another text, even after a deletion. */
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

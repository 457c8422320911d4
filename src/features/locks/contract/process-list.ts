/**
 * What discovery tells the locks about the processes of a cluster. A first leader needs the consent
 * of every listed address, so a list that omits a running voter can give a lock two holders.
 */
import type { Address, NodeId } from '../../../core/index.ts';

/** Complete list of the processes that may vote. Handlers call it, so it never waits or throws. */
export interface ProcessList {
  /** Wait before a founding: 2 s more than the list can be stale. 0 if it is read at each call. */
  readonly settleMs: number;
  /** True if the lists of all processes show this one, or will within `settleMs`. */
  readonly mayVote: boolean;
  /** True for static seeds: all processes have the same list, and other members never vote. */
  readonly isFixed?: boolean;
  /**
   * True while this process is listed, and every listed process is known to use its referee. False
   * if one was seen that does not. Undefined if the source never tells, or fails at present.
   */
  readonly isRefereed?: boolean | undefined;
  /**
   * True if the last answer, however old, had only processes with the referee. A lease then
   * outlasts the entry of its holder. A source with `isRunning` must not set it.
   */
  readonly wasRefereed?: boolean;
  /** Advertised addresses of the processes. Empty while the source fails or is too stale. */
  addresses(): readonly Address[];
  /** The same at any age, for a leader. For a source in which `addresses` causes a lookup. */
  lastKnown?(): readonly Address[];
  /** Number of processes that have lately renewed an entry for an address. It may miss some. */
  runningAt?(address: Address): number;
  /**
   * Time for which this process is certain to stay in the lists of others; Infinity if entries do
   * not expire. Without any time left, the process neither votes, leads nor holds a lock.
   */
  listedForMs(): number;
  /**
   * Only for a source in which the kernel shows the end of a process. False if it has no such
   * instance; undefined while it may lack one.
   */
  isRunning?(nodeId: NodeId): boolean | undefined;
  /** Why the list is empty or lacks this process, and what to do. For people. */
  readonly problem: string | undefined;
}

/** A source that may omit processes. Locks, and jobs without `voters`, are refused. */
export interface NoProcessList {
  /** Why, and the way out, in one sentence. */
  readonly refusal: string;
  /** Set in a build that must not fail. Calls then do nothing, and report that here. */
  readonly reportSkipped?: ((what: string) => void) | undefined;
}

/** Wait before a founding, for a list that may omit holders and is at most `staleMs` old. */
export function settleMsOf(staleMs: number): number {
  return Math.max(SETTLE_MS_MIN, staleMs + SETTLE_MARGIN_MS);
}

/** Covers the time from reading a list to the end of a founding's vote. */
export const SETTLE_MARGIN_MS = 2000;
/** Longer than a lease, because a holder need not be listed. */
const SETTLE_MS_MIN = 12_000;

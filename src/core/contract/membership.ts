import type { NodeId, Peer } from './identity.ts';

/**
 * Status of a member. The first two count as live.
 *
 * - `alive`: it answers.
 * - `suspect`: it has missed a probe, and still has time to answer.
 * - `dead`: it has crashed or cannot be reached.
 * - `left`: it has called `leave()`.
 * - `evicted`: it was removed with `evict()`.
 */
export type Status = 'alive' | 'suspect' | 'dead' | 'left' | 'evicted';

/** True for members that are not known to have ended. */
export function isLive(status: Status): boolean {
  return status === 'alive' || status === 'suspect';
}

/** A member as any design shows it to the API, the checkers and the conformance suite. */
export interface MemberView {
  readonly name: string;
  readonly peer: Peer;
  /** Generation: start time of this instance in milliseconds. The latest instance wins. */
  readonly start: number;
  /** Incarnation: rises with each refutation and each change of the member's own data. */
  readonly counter: number;
  readonly status: Status;
}

/** How much of one resource a node uses, and its limit. */
export interface ResourceUsage {
  /** Plural, such as 'indirect pings'. */
  readonly what: string;
  readonly count: number;
  readonly countMax: number;
}

/** Data of one key that a node holds, as any design shows it to the checkers. */
export interface HeldEntry {
  /** Owner of the state that has the entry. Undefined: the entry is in the shared map. */
  readonly owner: NodeId | undefined;
  /** True for the state of this node itself. */
  readonly isOwn: boolean;
  readonly key: string;
  /** The greater text wins among entries with the same owner and key. */
  readonly rank: string;
  /** Undefined: the entry is a tombstone. */
  readonly content: string | undefined;
}

/** View of a node on the cluster, in any design. Includes the node itself. */
export interface Membership {
  members(): Iterable<MemberView>;
  /** Another number after each change of `members()`. Default: checkers read the whole list. */
  readonly membersVersion?: number;
  /** Equal for equal views of the live members; 32 bits. */
  checksum(): number;
  /** Everything that other nodes can make this node hold, with its limits. */
  holdings?(): Iterable<ResourceUsage>;
  /** Number of times that this instance has forgotten one or all other members. Default 0. */
  readonly forgettings?: number;
  heldData?(): Iterable<HeldEntry>;
}

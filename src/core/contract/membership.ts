import type { NodeId, Peer } from './identity.ts';

/**
 * A member's status. The first two count as live.
 *
 * - `alive`: it's responding.
 * - `suspect`: it has missed a probe, and still has time to refute the suspicion.
 * - `dead`: it has crashed or cannot be reached.
 * - `left`: it has called `leave()`.
 * - `evicted`: it was removed with `evict()`.
 */
export type Status = 'alive' | 'suspect' | 'dead' | 'left' | 'evicted';

/** True for members that are not known to have ended. */
export function isLive(status: Status): boolean {
  return status === 'alive' || status === 'suspect';
}

/** A protocol-independent view of a member, used by the API, checkers and conformance suite. */
export interface MemberView {
  readonly name: string;
  readonly peer: Peer;
  /** Start time of this instance, in ms. A later instance supersedes an earlier one. */
  readonly start: number;
  /** Incarnation number. It increases with each refutation and each change to the member's data. */
  readonly counter: number;
  readonly status: Status;
}

/** How much of one resource a node uses, and its limit. */
export interface ResourceUsage {
  /** Plural name of the resource, such as 'indirect pings'. */
  readonly what: string;
  readonly count: number;
  readonly countMax: number;
}

/** A node's copy of one key, in the protocol-independent form that checkers use. */
export interface HeldEntry {
  /** Owner of the state that contains the entry; undefined for the shared map. */
  readonly owner: NodeId | undefined;
  /** True if the entry is in this node's own state. */
  readonly isOwn: boolean;
  readonly key: string;
  /** Used to resolve conflicts: for the same owner and key, the rank that sorts last wins. */
  readonly rank: string;
  /** The entry's content; undefined for a tombstone (a deleted key). */
  readonly content: string | undefined;
  /** Size of a large value, which a node without room for it may lack. */
  readonly largeBytes?: number | undefined;
}

/** A node's view of the cluster, including itself. All designs implement it. */
export interface Membership {
  members(): Iterable<MemberView>;
  /** 32-bit hash of everything in `members()`. Without it, checkers read each node's list. */
  readonly membersHash?: number;
  /** Status of an instance in `members()`, if listed. Without it, callers search the list. */
  statusOfPeer?(peer: Peer): Status | undefined;
  /** Number of members with the status `alive`. Without it, callers count them. */
  readonly aliveCount?: number;
  /** 32-bit checksum of the live members. Nodes with the same view have the same one. */
  checksum(): number;
  /** Usage and limit of every resource that other nodes can make this node consume. */
  holdings?(): Iterable<ResourceUsage>;
  /** Times this instance has forgotten one or all other members. Default: 0. */
  readonly forgettings?: number;
  heldData?(): Iterable<HeldEntry>;
}

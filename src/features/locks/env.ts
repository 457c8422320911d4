/** What locks need from the node, and their timers and events. */
import type { Book, Env, NodeId, Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../../membership/env.ts';
import type { CallResult, LockMessage, ReportedLock } from './messages.ts';

export type LockEnv = MembershipEnv<LockMessage, LockEvent>;

/** The part of membership that locks use. The lab has its own, and so runs without probes. */
export interface LockMembers {
  readonly book: Book;
  /** Routes of the live members. They may include this node. */
  live(): Iterable<Peer>;
  /** Undefined for an instance that is no member. */
  nameOf(nodeId: NodeId): string | undefined;
  /** True if the role of a node covers this lock or job. For `*`: if it may vote and lead. */
  permits(env: Pick<Env<never, never>, 'self'>, peer: Peer, name: string): boolean;
  /** @throws UsageError NOT_PERMITTED */
  checkRole(name: string): void;
  /** Counts and reports a message that the role of its sender does not allow. */
  reject(env: LockEnv, peer: Peer): void;
  /** Returns a token for `sendReliably` that no other part of the node uses. */
  nextToken(): number;
}

/** Timer numbers. */
export const Timer = {
  /** Checks leases, syncs, and writes or polls. */
  LockTick: 100,
  /** The leader sends a slow write to all voters, or grants jobs that were not due yet. */
  LockRetry: 101,
  /** Repeats a poll or a vote for the members that have not answered [round]. */
  LockAskAgain: 102,
} as const;

export type LockEvent =
  | {
      readonly type: 'lock-granted';
      readonly id: number;
      readonly name: string;
      readonly token: number;
    }
  /** The lease ends within a second. The call stays open until `release`. */
  | { readonly type: 'lock-lost'; readonly id: number }
  /** A call with `ifAvailable` is over. */
  | { readonly type: 'lock-busy'; readonly id: number }
  /** `left`: this node leaves, and has not got the job. */
  | { readonly type: 'lock-job-decided'; readonly id: number; readonly result: CallResult | 'left' }
  | { readonly type: 'lock-leader-elected'; readonly term: number; readonly isFounding: boolean }
  | { readonly type: 'lock-voters-changed' }
  /** This node has heard a leader after a time without one. */
  | { readonly type: 'lock-leader-found' }
  /** Comes at each tick while calls wait and there has been no leader for a while. */
  | { readonly type: 'locks-blocked' }
  | { readonly type: 'locks-reported'; readonly locks: readonly ReportedLock[] };

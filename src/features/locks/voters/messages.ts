/**
 * Messages of voters. Each has the term of its sender. All may be lost, late or repeated.
 *
 * Release 0.2.0 also sends its calls in syncs, gets its locks in grants, and uses inquiries and
 * reports. See `../upgrade`.
 */
import type { Mandate, ReportedLock, Route } from '../messages.ts';
import type { LockRecord } from './record.ts';

export type VoterMessage = Ask | Answer | Write | Ack | Sync | Grant | Handover | Inquiry | Report;

/** A poll, which changes nothing, or a request for a vote. */
export interface Ask {
  readonly type: 'lock-ask';
  readonly term: number;
  readonly round: number;
  readonly isVote: boolean;
  readonly record: LockRecord;
}

export interface Answer {
  readonly type: 'lock-answer';
  readonly term: number;
  readonly round: number;
  /** In a poll: the sender has no leader. Otherwise: its vote. */
  readonly yes: boolean;
  /** True if the sender has a valid lease. */
  readonly holds: boolean;
  /** True if the sender can be a voter or a founder. */
  readonly mayVote: boolean;
  /** Time for which the sender has been in the list without hearing a leader. */
  readonly quietMs: number;
  /** Checksum of the sender's list if that is fixed, else 0. */
  readonly listHash: number;
  readonly seat: string;
  readonly wallMs: number;
  readonly leader: Route | undefined;
  readonly record: LockRecord;
}

export interface Write {
  readonly type: 'lock-write';
  readonly term: number;
  readonly record: LockRecord;
}

export interface Ack {
  readonly type: 'lock-ack';
  readonly term: number;
  /** 0 if the write was refused. */
  readonly version: number;
  readonly seat: string;
  readonly wallMs: number;
}

/** Sign of life of a node, for the leader. For one of release 0.2.0 it has all open calls. */
export interface Sync {
  readonly type: 'lock-sync';
  readonly term: number;
  /** Greater than the number of each earlier sync and call of the sender. */
  readonly number: number;
  /** Steady clock of the sender, which the grant repeats. */
  readonly sentMs: number;
  readonly calls: readonly LockCall[];
  readonly jobs: readonly SyncedJob[];
  readonly seat: string;
  readonly uptimeMs: number;
  readonly mayVote: boolean;
  readonly isLeaving: boolean;
  /** True if the reply should not wait for the leader's next tick. */
  readonly isUrgent: boolean;
  /** Set if the sender knows ledgers and sessions. */
  readonly hasSessions?: true;
}

export interface LockCall {
  readonly call: number;
  readonly name: string;
  /** `tries`: it wants the lock only if that is free. `holds`: it has had its grant. */
  readonly state: (typeof CALL_STATES)[number];
  /** Age of the call, so that the order of waiters outlasts a leader. */
  readonly waitedMs: number;
}

export const CALL_STATES = ['waits', 'tries', 'holds'] as const;

export interface SyncedJob {
  readonly call: number;
  readonly key: string;
  readonly dueMs: number;
}

/** Reply to a sync. */
export interface Grant {
  readonly type: 'lock-grant';
  readonly term: number;
  readonly sentMs: number;
  readonly locks: readonly { readonly call: number; readonly token: number }[];
  /** Calls that are over without a lease. */
  readonly results: readonly { readonly call: number; readonly result: CallResult }[];
  /** True if the leaving receiver is no longer needed as a voter. */
  readonly mayExit: boolean;
  /** Set if both sides know sessions. */
  readonly mandate?: Mandate;
}

/** `elsewhere`: another call has the lock or the job. `unknown`: the job may have run before. */
export const CALL_RESULTS = ['ran', 'elsewhere', 'unknown'] as const;
export type CallResult = (typeof CALL_RESULTS)[number];

/** A leader that has given up its seat tells a voter to ask for votes at once. */
export interface Handover {
  readonly type: 'lock-handover';
  readonly term: number;
  /** Nodes that the next leader should inform. */
  readonly callers: readonly Route[];
}

/** Asks the leader for a report. */
export interface Inquiry {
  readonly type: 'lock-inquiry';
  readonly term: number;
}

export interface Report {
  readonly type: 'lock-report';
  readonly term: number;
  readonly locks: readonly ReportedLock[];
}

/** Locks in a sync, a grant, a report or a record. With the jobs they fit into one message. */
export const SYNCED_LOCKS_MAX = 256;
export const SYNCED_JOBS_MAX = 64;

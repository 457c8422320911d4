/** Messages of voters. Each has the term of its sender. All may be lost, late or repeated. */
import type { Mandate, Route } from './messages.ts';
import type { LockRecord } from './voter-record.ts';

export type VoterMessage = Ask | Answer | Write | Ack | Sync | Grant | Handover;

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

/** Sign of life of a node, for the leader. */
export interface Sync {
  readonly type: 'lock-sync';
  readonly term: number;
  /** Greater than the number of each earlier sync of the sender. */
  readonly number: number;
  /** Steady clock of the sender, which the grant repeats. */
  readonly sentMs: number;
  readonly seat: string;
  readonly uptimeMs: number;
  readonly mayVote: boolean;
  readonly isLeaving: boolean;
  /** True if the reply should not wait for the leader's next tick. */
  readonly isUrgent: boolean;
  /** Set if the sender has a referee. */
  readonly hasReferee?: true;
  /** Set if the sender runs 0.9. */
  readonly isOld?: true;
}

/** Reply to a sync. */
export interface Grant {
  readonly type: 'lock-grant';
  readonly term: number;
  readonly sentMs: number;
  /** True if the leaving receiver is no longer needed as a voter. */
  readonly mayExit: boolean;
  readonly mandate: Mandate;
}

/** A leader that has given up its seat tells a voter to ask for votes at once. */
export interface Handover {
  readonly type: 'lock-handover';
  readonly term: number;
  /** Nodes that the next leader should inform. */
  readonly callers: readonly Route[];
}

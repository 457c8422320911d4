/** Messages with which a write under a lock reaches the next holder. In a channel or by packet. */
import type { Entry } from '../entries/entry.ts';

export type LockedMessage = LockedWrite | LockedAck | LockedFetch | LockedEntries;

/** Like `replica-request`, to the lock leader or another witness. */
export interface LockedWrite {
  readonly type: 'locked-write';
  readonly id: number;
  readonly term: number;
  /** Of the locks that the writer holds. None if they are many, which then stands for all. */
  readonly scopes: readonly number[];
  readonly entry: Entry;
}

/** The sender has the entry, and had it before it saw a higher term. */
export interface LockedAck {
  readonly type: 'locked-ack';
  readonly id: number;
  readonly term: number;
  /** True if it leads in that term, and will name the write to the next holder. */
  readonly isLogged: boolean;
}

/** Asks the leader for the writes in these scopes after a position of its log. */
export interface LockedFetch {
  readonly type: 'locked-fetch';
  readonly id: number;
  readonly term: number;
  readonly since: number;
  readonly scopes: readonly number[];
}

export interface LockedEntries {
  readonly type: 'locked-entries';
  readonly id: number;
  /** The end of the log. */
  readonly position: number;
  /** False if the writes are too many or too old, so that only a sync brings them. */
  readonly isComplete: boolean;
  readonly entries: readonly Entry[];
}

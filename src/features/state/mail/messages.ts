/** Messages with which a writer sends its entries directly to other members. */
import type { Entry } from '../entry.ts';

export type MailMessage = StateMail | StateMailMissed;

/** Entries that the sender has just written. In a channel. */
export interface StateMail {
  readonly type: 'data-mail';
  /** True if all members get them this way, so that the receiver does not gossip them. */
  readonly isForAll: boolean;
  readonly entries: readonly Entry[];
}

/** A member may lack the recent mail of the sender, so the receiver gossips it. In a channel. */
export interface StateMailMissed {
  readonly type: 'data-missed';
}

/** Messages with which a writer sends its entries directly to other members. */
import type { Entry } from '../entries/entry.ts';

export type MailMessage = StateParcel | StateMailMissed;

/** Entries that the sender has just written or waits for, with their values. In a channel. */
export interface StateParcel {
  readonly type: 'data-parcel';
  /** True if all members get them this way, so that the receiver does not gossip them. */
  readonly isForAll: boolean;
  readonly items: readonly ParcelItem[];
}

export interface ParcelItem {
  readonly entry: Entry;
  /** Id that the receiver confirms in a `replica-receipt`; 0 for none. */
  readonly waitId: number;
  /** The large value that the entry refers to, if it has at most 64 kB. */
  readonly bytes: Uint8Array | undefined;
}

/** A member may lack the recent mail of the sender, so the receiver gossips it. In a channel. */
export interface StateMailMissed {
  readonly type: 'data-missed';
}

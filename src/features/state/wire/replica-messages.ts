/** Messages with which a writer learns that other members have its entry. */
import type { Entry } from '../entries/entry.ts';

export type ReplicaMessage = ReplicaRequest | ReplicaAck | ReplicaReceipt;

/** An entry that its writer waits for. In a channel or by packet. */
export interface ReplicaRequest {
  readonly type: 'replica-request';
  readonly id: number;
  readonly entry: Entry;
}

/** The sender has this entry with its value, or a newer one. In a channel or by packet. */
export interface ReplicaAck {
  readonly type: 'replica-ack';
  readonly id: number;
}

/** Confirms several entries of a `data-parcel`, like `replica-ack`. In a channel or by packet. */
export interface ReplicaReceipt {
  readonly type: 'replica-receipt';
  readonly ids: readonly number[];
}

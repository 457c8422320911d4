/** Messages with which a writer learns that other members have its entry. */
import type { Entry } from '../entries/entry.ts';

export type ReplicaMessage = ReplicaRequest | ReplicaAck | ReplicaReceipt | ReplicaRefusal;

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

/** The sender can't keep the entry. */
export interface ReplicaRefusal {
  readonly type: 'replica-refusal';
  readonly id: number;
  readonly why: Refusal;
}

/** There's no room, the stamp is in the future, or a `durable` write hasn't reached the disk. */
export const REFUSALS = ['full', 'clock', 'disk'] as const;
export type Refusal = (typeof REFUSALS)[number];

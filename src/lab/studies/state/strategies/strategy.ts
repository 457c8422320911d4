/**
 * Strategies to sync the entries of two nodes (anti-entropy, Demers et al. 1987).
 *
 * Push: the initiator sends entries (one message). Pull: it requests entries (two). Push-pull: it
 * requests entries and sends its own (three). The numbers of messages are those of van Renesse et
 * al. ("Efficient Reconciliation and Flow Control for Anti-Entropy Protocols", LADIS 2008).
 */
import { ENVELOPE_BYTES, STREAM_BYTES_MAX, type Random } from '../../../../core/index.ts';
import type { Symbols } from '../../../../features/state/reconcile/symbols.ts';
import type { ReplicaEntry, Replica } from './replica.ts';

export type SyncMode = 'push' | 'pull' | 'push-pull';

/** Fields that the messages of all strategies can have. */
export interface SyncMessage {
  readonly type: string;
  readonly entries?: readonly ReplicaEntry[];
  readonly symbols?: Symbols;
}

/** One of the two nodes in a sync. */
export interface SyncPeer<M> {
  /** Returns the first message of the initiator; undefined if it is too large. */
  start(): M | undefined;
  /** Handles a message and returns the reply, if any. */
  receive(message: M): M | undefined;
  /**
   * Called after the last message of a round. Returns the first message of the next one, if needed.
   */
  nextRound?(): M | undefined;
}

export interface ReconcileStrategy<M extends SyncMessage> {
  /** Supported modes. */
  readonly modes: readonly SyncMode[];
  /** Maximum size of a packet or stream message. Longer messages are split. */
  readonly messageBytesMax: number;
  initiator(replica: Replica, mode: SyncMode, random: Random): SyncPeer<M>;
  responder(replica: Replica, mode: SyncMode, random: Random): SyncPeer<M>;
  /** Size of a message in bytes, without its entries and envelope. */
  sizeOf(message: M): number;
}

/** Type (1 B) and session (2 B) of a message. */
export const HEAD_BYTES = 3;
/** Number of entries in a message. */
export const COUNT_BYTES = 4;

export const WHOLE_MESSAGE_BYTES_MAX = STREAM_BYTES_MAX - ENVELOPE_BYTES;

/** Sorts small entries first, because a large one can delay the others. */
export function smallFirst(entries: readonly ReplicaEntry[]): readonly ReplicaEntry[] {
  return entries.toSorted((a, b) => a.bytes - b.bytes);
}

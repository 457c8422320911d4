/**
 * Compares one checksum over all entries. If it differs, the responder sends all entries. In
 * push-pull mode the initiator then sends those that the responder lacks.
 */
import {
  isSameChecksum,
  type SetChecksum,
} from '../../../features/state/reconcile/reconciliation-set.ts';
import type { ReplicaEntry, Replica } from './replica.ts';
import {
  HEAD_BYTES,
  smallFirst,
  WHOLE_MESSAGE_BYTES_MAX,
  type SyncPeer,
  type ReconcileStrategy,
  type SyncMode,
} from './strategy.ts';

export type ChecksumMessage =
  | { readonly type: 'compare'; readonly checksum: SetChecksum }
  | { readonly type: 'same' }
  | { readonly type: 'state'; readonly entries: readonly ReplicaEntry[] };

export function checksumFirst(): ReconcileStrategy<ChecksumMessage> {
  return {
    modes: ['pull', 'push-pull'],
    messageBytesMax: WHOLE_MESSAGE_BYTES_MAX,
    initiator: (replica, mode) => new ChecksumPeer(replica, mode),
    responder: (replica, mode) => new ChecksumPeer(replica, mode),
    sizeOf,
  };
}

function sizeOf(message: ChecksumMessage): number {
  switch (message.type) {
    case 'compare':
      return HEAD_BYTES + CHECKSUM_BYTES;
    case 'same':
      return HEAD_BYTES;
    case 'state':
      return HEAD_BYTES + COUNT_BYTES;
  }
}

export const CHECKSUM_BYTES = 8;
const COUNT_BYTES = 4;

class ChecksumPeer implements SyncPeer<ChecksumMessage> {
  readonly #replica: Replica;
  readonly #mode: SyncMode;
  #isInitiator = false;

  constructor(replica: Replica, mode: SyncMode) {
    this.#replica = replica;
    this.#mode = mode;
  }

  start(): ChecksumMessage {
    this.#isInitiator = true;
    return { type: 'compare', checksum: this.#replica.set.checksum };
  }

  receive(message: ChecksumMessage): ChecksumMessage | undefined {
    switch (message.type) {
      case 'compare':
        return isSameChecksum(message.checksum, this.#replica.set.checksum)
          ? { type: 'same' }
          : { type: 'state', entries: this.#replica.all().slice() };
      case 'same':
        return undefined;
      case 'state': {
        const sends = this.#isInitiator && this.#mode === 'push-pull';
        const lacking = sends ? this.#replica.entriesNotIn(message.entries) : [];
        this.#replica.addAll(message.entries);
        return lacking.length === 0 ? undefined : { type: 'state', entries: smallFirst(lacking) };
      }
    }
  }
}

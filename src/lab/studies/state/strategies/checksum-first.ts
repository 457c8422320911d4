/**
 * Compares one checksum over all entries. If it differs, the responder sends all entries. In
 * push-pull mode the initiator then sends those that the responder lacks.
 */
import { isSameChecksum } from '../../../../features/state/reconcile/reconciliation-set.ts';
import type { SetChecksum } from '../../../../features/state/reconcile/reconciliation-set.ts';
import type { ReplicaEntry, Replica } from './replica.ts';
import { COUNT_BYTES, HEAD_BYTES, smallFirst, WHOLE_MESSAGE_BYTES_MAX } from './strategy.ts';
import type { SyncPeer, ReconcileStrategy } from './strategy.ts';

export type ChecksumMessage =
  | { readonly type: 'compare'; readonly checksum: SetChecksum }
  | { readonly type: 'same' }
  | { readonly type: 'state'; readonly entries: readonly ReplicaEntry[] };

export function checksumFirst(): ReconcileStrategy<ChecksumMessage> {
  return {
    modes: ['pull', 'push-pull'],
    messageBytesMax: WHOLE_MESSAGE_BYTES_MAX,
    initiator: (replica, mode) => peer(replica, mode === 'push-pull'),
    responder: (replica) => peer(replica, false),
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

/** @param sendsLacking answers all entries of the other node with those that it lacks */
function peer(replica: Replica, sendsLacking: boolean): SyncPeer<ChecksumMessage> {
  return {
    start: () => ({ type: 'compare', checksum: replica.set.checksum }),
    receive(message) {
      switch (message.type) {
        case 'compare':
          return isSameChecksum(message.checksum, replica.set.checksum)
            ? { type: 'same' }
            : { type: 'state', entries: replica.all().slice() };
        case 'same':
          return undefined;
        case 'state': {
          const lacking = sendsLacking ? replica.entriesNotIn(message.entries) : [];
          replica.addAll(message.entries);
          return lacking.length === 0 ? undefined : { type: 'state', entries: smallFirst(lacking) };
        }
      }
    },
  };
}

/**
 * Always sends all entries: push and pull in one direction, push-pull in both. memberlist syncs by
 * such a push-pull.
 */
import type { ReplicaEntry, Replica } from './replica.ts';
import { COUNT_BYTES, HEAD_BYTES, WHOLE_MESSAGE_BYTES_MAX } from './strategy.ts';
import type { SyncPeer, ReconcileStrategy, SyncMode } from './strategy.ts';

export type FullStateMessage =
  | { readonly type: 'ask' }
  | { readonly type: 'state'; readonly entries: readonly ReplicaEntry[] };

/** @param entryBytes overhead for each entry; default 0 */
export function fullState({ entryBytes = 0 } = {}): ReconcileStrategy<FullStateMessage> {
  return {
    modes: ['push', 'pull', 'push-pull'],
    messageBytesMax: WHOLE_MESSAGE_BYTES_MAX,
    initiator: (replica, mode) => peer(replica, mode, true),
    responder: (replica, mode) => peer(replica, mode, false),
    sizeOf: (message) =>
      message.type === 'ask'
        ? HEAD_BYTES
        : HEAD_BYTES + COUNT_BYTES + message.entries.length * entryBytes,
  };
}

function peer(replica: Replica, mode: SyncMode, isInitiator: boolean): SyncPeer<FullStateMessage> {
  const all = (): FullStateMessage => ({ type: 'state', entries: replica.all().slice() });
  return {
    start: () => (mode === 'pull' ? { type: 'ask' } : all()),
    receive(message) {
      const answer = isInitiator || mode === 'push' ? undefined : all();
      if (message.type === 'state') replica.addAll(message.entries);
      return answer;
    },
  };
}

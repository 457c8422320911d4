/**
 * Cassandra's gossip exchange (GossipDigestSyn, Ack, Ack2). SYN has the latest version of each
 * owner. ACK has the entries that the initiator lacks, and requests those that the responder lacks.
 * ACK2 has the requested entries. Messages have no size limit. In pull mode the responder requests
 * nothing.
 */
import type { ReplicaEntry, Replica } from './replica.ts';
import { HEAD_BYTES, WHOLE_MESSAGE_BYTES_MAX } from './strategy.ts';
import type { SyncPeer, ReconcileStrategy, SyncMode } from './strategy.ts';
import { deltaBeyond, deltaBytes, digestOf } from './version-delta.ts';
import type { VersionCosts, VersionDigest } from './version-delta.ts';

export type ThreeWayMessage =
  | { readonly type: 'syn'; readonly digest: VersionDigest }
  | {
      readonly type: 'ack';
      readonly requests: VersionDigest;
      readonly entries: readonly ReplicaEntry[];
    }
  | { readonly type: 'ack2'; readonly entries: readonly ReplicaEntry[] };

export function threeWay(costs: VersionCosts): ReconcileStrategy<ThreeWayMessage> {
  return {
    modes: ['pull', 'push-pull'],
    messageBytesMax: WHOLE_MESSAGE_BYTES_MAX,
    initiator: (replica, mode) => peer(replica, mode, costs),
    responder: (replica, mode) => peer(replica, mode, costs),
    sizeOf: (message) => HEAD_BYTES + bytesOf(message, costs),
  };
}

function bytesOf(message: ThreeWayMessage, costs: VersionCosts): number {
  switch (message.type) {
    case 'syn':
      return message.digest.size * costs.digestBytes;
    case 'ack':
      return message.requests.size * costs.digestBytes + deltaBytes(message.entries, costs);
    case 'ack2':
      return deltaBytes(message.entries, costs);
  }
}

function peer(replica: Replica, mode: SyncMode, costs: VersionCosts): SyncPeer<ThreeWayMessage> {
  return {
    start: () => ({ type: 'syn', digest: digestOf(replica) }),
    receive(message) {
      switch (message.type) {
        case 'syn': {
          const { entries } = deltaBeyond(replica, message.digest, costs, Infinity);
          const requests = mode === 'pull' ? new Map() : requestsFor(replica, message.digest);
          return { type: 'ack', requests, entries };
        }
        case 'ack': {
          const requested = [...message.requests].flatMap(([owner, version]) =>
            replica.after(owner, version),
          );
          replica.addAll(message.entries);
          return requested.length === 0 ? undefined : { type: 'ack2', entries: requested };
        }
        case 'ack2':
          replica.addAll(message.entries);
          return undefined;
      }
    },
  };
}

function requestsFor(replica: Replica, digest: VersionDigest): VersionDigest {
  const behind = [...digest].filter(([owner, version]) => version > replica.version(owner));
  return new Map(behind.map(([owner]) => [owner, replica.version(owner)]));
}

import type { Peer } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';
import type { SlotSet } from './slots.ts';

/** Every message begins with the state of its sender. */
export interface ClusterHeader {
  /** ID of the node. It stays the same after a restart. */
  readonly name: string;
  /** Start time of this instance in milliseconds since 1970. */
  readonly start: number;
  /** Highest epoch that the sender has seen. */
  readonly currentEpoch: number;
  /** Epoch in which the slots were claimed. A replica sends its master's. */
  readonly configEpoch: number;
  readonly slots: SlotSet;
  /** Name of a replica's master; undefined if the sender is a master. */
  readonly master: string | undefined;
}

/** Each ping and pong carries entries for a few random nodes and all suspected ones. */
export interface GossipEntry {
  readonly name: string;
  readonly peer: Peer;
  readonly start: number;
  /** Time of its last pong to the sender, in seconds since 1970. */
  readonly pongAt: number;
  readonly isMaster: boolean;
  readonly status: NodeStatus;
}

/** `suspect` is PFAIL in Redis, `dead` is FAIL. */
export type NodeStatus = 'alive' | 'suspect' | 'dead';

export type RedisClusterMessage =
  | {
      /** `meet` asks an unknown node to accept the sender. */
      readonly type: 'ping' | 'pong' | 'meet';
      readonly header: ClusterHeader;
      readonly entries: readonly GossipEntry[];
    }
  | {
      /** `fail`: a majority agrees that a node is down. `forget`: it was removed. */
      readonly type: 'fail' | 'forget';
      readonly header: ClusterHeader;
      readonly name: string;
    }
  | { readonly type: 'vote-request' | 'vote'; readonly header: ClusterHeader }
  /** Corrects a node that claims slots of a later owner. */
  | { readonly type: 'update'; readonly header: ClusterHeader; readonly owner: ClusterHeader };

export type RedisClusterEvent =
  | CommonEvent
  /** This replica was elected in place of its master. */
  | { readonly type: 'promoted'; readonly slots: number; readonly epoch: number };

import type { Peer, Env } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';
import type { VectorClock } from '../vector-clock.ts';

/** Records that an operator added or removed a node. A node's latest change wins. */
export interface MembershipChange {
  readonly name: string;
  readonly peer: Peer;
  readonly start: number;
  /** Time of the change in milliseconds since 1970. */
  readonly at: number;
  readonly isMember: boolean;
}

/** One version of a value. Versions of concurrent writes are kept side by side. */
export interface ValueVersion {
  readonly key: string;
  readonly value: string;
  readonly clock: VectorClock<string>;
}

export type DynamoMessage =
  /** A hash of the sender's history, and its answer. */
  | { readonly type: 'hash' | 'hash-reply'; readonly hash: number }
  | { readonly type: 'history'; readonly changes: readonly MembershipChange[] }
  /** `hintFor`: the node that should have the value, but does not answer. Empty: the receiver. */
  | {
      readonly type: 'put';
      readonly id: number;
      readonly version: ValueVersion;
      readonly hintFor: string;
    }
  | { readonly type: 'put-reply'; readonly id: number }
  | { readonly type: 'get'; readonly id: number; readonly key: string }
  | { readonly type: 'get-reply'; readonly id: number; readonly versions: readonly ValueVersion[] }
  /** Hashes of the children of a node in the Merkle tree. */
  | { readonly type: 'tree'; readonly path: readonly number[]; readonly hashes: readonly number[] }
  | { readonly type: 'versions'; readonly versions: readonly ValueVersion[] };

export type DynamoEvent =
  | CommonEvent
  /** Enough replicas have the value, or not within the time limit. */
  | { readonly type: 'put-done'; readonly id: number; readonly isStored: boolean }
  /** Several values if there were concurrent writes; undefined if too few replicas answered. */
  | {
      readonly type: 'get-done';
      readonly id: number;
      readonly values: readonly string[] | undefined;
    };

export type DynamoEnv = Env<DynamoMessage, DynamoEvent>;

import type { Peer } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';
import type { VectorClock } from '../vector-clock.ts';

/** In ascending precedence: if two nodes disagree about a status, the later one wins. */
export const MEMBER_STATUSES = [
  'joining',
  'weakly-up',
  'up',
  'leaving',
  'exiting',
  'down',
] as const;
export type AkkaStatus = (typeof MEMBER_STATUSES)[number];

/** A member is one instance, so a restarted node is a new member. */
export interface AkkaMember {
  readonly peer: Peer;
  readonly name: string;
  /** Start time of the instance in milliseconds since 1970. */
  readonly start: number;
  readonly status: AkkaStatus;
}

/** Members that one observer cannot reach. */
export interface Observation {
  readonly version: number;
  readonly unreachable: ReadonlySet<Peer>;
}

/** State of the whole cluster. Immutable, because messages share it. */
export interface ClusterState {
  readonly members: ReadonlyMap<Peer, AkkaMember>;
  /** Members that have seen this version. */
  readonly seen: ReadonlySet<Peer>;
  readonly clock: VectorClock<Peer>;
  readonly observations: ReadonlyMap<Peer, Observation>;
}

export type AkkaMessage =
  | { readonly type: 'heartbeat' | 'heartbeat-reply' }
  /** Asks a seed if it belongs to a cluster, and its answer. */
  | { readonly type: 'init-join' | 'init-join-ack' }
  | { readonly type: 'join'; readonly name: string; readonly start: number }
  | { readonly type: 'welcome' | 'gossip'; readonly state: ClusterState }
  /** Enough if the receiver already has this version. */
  | { readonly type: 'status'; readonly clock: VectorClock<Peer>; readonly seen: number }
  /** A leaving member has seen that it may stop. */
  | { readonly type: 'exiting-confirmed' };

export type AkkaEvent = CommonEvent;

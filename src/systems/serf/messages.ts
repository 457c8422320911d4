import type { Address, Peer } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';

/** Broadcast to all members. A newer update about a member replaces the older one. */
export type SerfUpdate =
  | ({ readonly type: 'alive' } & MemberRecord)
  | {
      /** A member that declares itself `dead` has left. */
      readonly type: 'suspect' | 'dead';
      readonly name: string;
      readonly incarnation: number;
      readonly from: string;
    }
  | {
      /** Serf's intents, which distinguish a member that leaves from one that fails. */
      readonly type: 'joining' | 'leaving';
      /** Lamport time. The later intent wins. */
      readonly time: number;
      readonly name: string;
    }
  | UserEvent
  | SerfQuery;

export interface MemberRecord {
  readonly name: string;
  readonly peer: Peer;
  /** Start time of the instance in milliseconds since 1970. */
  readonly start: number;
  readonly incarnation: number;
  /** The member's tags and versions. Others forward them unchanged. */
  readonly meta: Uint8Array;
}

export interface UserEvent {
  readonly type: 'event';
  /** Lamport time, which orders causally related events. */
  readonly time: number;
  readonly name: string;
  readonly payload: string;
  /** Real clusters only: lets an agent drop it in favour of a later event with the same name. */
  readonly coalesce?: boolean;
}

export interface SerfQuery {
  readonly type: 'query';
  readonly time: number;
  readonly id: number;
  readonly name: string;
  readonly payload: string;
  /** The member that sent the query and receives the answers. */
  readonly origin: Peer;
  /** True if each member should acknowledge the query. */
  readonly wantsAck: boolean;
  /** Real clusters only: time limit for an answer, from when the query arrives. */
  readonly timeoutMs?: number;
}

export interface SerfQueryAnswer {
  readonly time: number;
  readonly id: number;
  /** The member that answers. */
  readonly name: string;
  readonly payload: string;
  readonly isAck: boolean;
}

/** Serf has three clocks, so that many events do not make intents look old. */
export interface SerfClocks {
  /** For joins and leaves. */
  readonly status: number;
  readonly event: number;
  readonly query: number;
}

export type SerfState = 'alive' | 'suspect' | 'dead' | 'left';

/** Full state of a member in a push-pull. */
export interface PushedMember extends MemberRecord {
  readonly state: SerfState;
}

export type SerfMessage =
  /** `name`: the member that the ping is for. */
  | {
      readonly type: 'ping';
      readonly seq: number;
      readonly name: string;
      readonly updates: readonly SerfUpdate[];
    }
  | { readonly type: 'ack'; readonly seq: number; readonly updates: readonly SerfUpdate[] }
  | { readonly type: 'nack'; readonly seq: number }
  /** A ping over TCP, and its answer. */
  | { readonly type: 'stream-ping'; readonly seq: number; readonly name: string }
  | { readonly type: 'stream-ack'; readonly seq: number }
  /** Asks the receiver to ping a target. */
  | {
      readonly type: 'ping-request';
      readonly seq: number;
      readonly target: Peer;
      readonly name: string;
    }
  | { readonly type: 'gossip'; readonly updates: readonly SerfUpdate[] }
  | {
      readonly type: 'push-pull';
      /** `join`: an instance's first push-pull. */
      readonly step: 'join' | 'sync' | 'reply';
      readonly clocks: SerfClocks;
      readonly members: readonly PushedMember[];
      /** Recent events. */
      readonly events: readonly UserEvent[];
    }
  | ({ readonly type: 'answer' } & SerfQueryAnswer);

export type SerfEvent =
  | CommonEvent
  /** The tags of a member have changed. */
  | { readonly type: 'member-updated'; readonly name: string }
  /** Another node has the name of this one. */
  | { readonly type: 'name-conflict'; readonly address: Address }
  | { readonly type: 'user-event'; readonly event: UserEvent }
  | { readonly type: 'query'; readonly query: SerfQuery }
  | ({ readonly type: 'query-answer' } & SerfQueryAnswer);

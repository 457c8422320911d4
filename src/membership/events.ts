/** Events that this design sends to the application. */
import type { HeldValue } from '../features/state/value.ts';
import type { Stamp } from '../features/state/map/hybrid-clock.ts';
import type { Accusation, ProbeFailure } from './members/accusation.ts';
import type { Quality } from './members/quality.ts';
import type { Streams, Tags } from './members/member-info.ts';
import type { Address, NodeId, Peer, Status } from '../core/index.ts';
import type { ReplyKind } from '../features/send/messages.ts';
import type { Format, Origin } from '../features/topics/published-event.ts';
import type { QueryId, Refusal } from '../features/queries/messages.ts';
import type { IdentityFault } from './identity/identity-faults.ts';

export type HearsayEvent =
  | MembershipEvent
  | StateEvent
  | QueryEvent
  | TopicEvent
  | EventsDrained
  | DirectEvent
  | IdentityEvent
  | JobDecided;

/** Snapshot of a member for the application. */
export interface Member {
  readonly name: string;
  readonly address: Address;
  readonly nodeId: NodeId;
  readonly peer: Peer;
  readonly status: Status;
  /** `unsound` if the member runs, but others often fail to reach it. Agents of 0.1.0 omit it. */
  readonly quality?: Quality;
  readonly tags: Tags;
  /** `yes` if others can open TCP connections to it. */
  readonly streams: Streams;
  /**
   * Generation of this instance: its start in ms since 1970 by its own clock, or higher if an
   * earlier instance demands that.
   */
  readonly start: number;
  /** Incarnation: rises with each refutation and each change of the member's own data. */
  readonly counter: number;
}

/** Details of a failed probe by this node. */
export interface ProbePath {
  /** Time from the ping to the suspicion. */
  readonly tookMs: number;
  /** Result of the stream ping; `open`: neither an answer nor a failure. */
  readonly stream: ProbeFailure | 'open' | 'untried';
  readonly helpers: readonly AskedHelper[];
  /** Smoothed round trip of earlier pings to this member, if known. */
  readonly rttMs: number | undefined;
  /** Local health score at that time: 0 is good, 8 the worst. */
  readonly health: number;
}

/** Answer of one helper in a failed probe. */
export interface AskedHelper {
  readonly name: string;
  /** Undefined if the helper itself did not answer. */
  readonly met: ProbeFailure | undefined;
  /** Time from the ping request to the helper's first answer. */
  readonly tookMs: number | undefined;
}

export type MembershipEvent =
  /** Other members cannot open TCP connections to this node, or can again. */
  | { readonly type: 'streams-blocked'; readonly blocked: boolean; readonly direction: 'in' }
  /** A member with an unknown name is alive. */
  | { readonly type: 'member-joined'; readonly member: Member }
  /** A known member restarted, or is alive again after it was dead or had left. */
  | { readonly type: 'member-rejoined'; readonly member: Member; readonly before: Member }
  /** A member did not answer. */
  | {
      readonly type: 'member-suspected';
      readonly member: Member;
      readonly accusers: readonly Accusation[];
      /** The failed probe, if this node itself suspects the member. */
      readonly path: ProbePath | undefined;
      /** True if the member was suspected before, and accusers were added. */
      readonly again: boolean;
    }
  /** A suspected member has refuted the suspicion. */
  | {
      readonly type: 'member-refuted';
      readonly member: Member;
      readonly before: Member;
      /** Duration of the suspicion at this node. */
      readonly afterMs: number;
    }
  | {
      readonly type: 'member-failed';
      readonly member: Member;
      readonly accusers: readonly Accusation[];
      /** True if declared by the suspicion timeout of this node, false if reported by another. */
      readonly own: boolean;
      /** Duration of the suspicion at this node; 0 if it was not suspected here. */
      readonly afterMs: number;
    }
  | { readonly type: 'member-left'; readonly member: Member }
  | { readonly type: 'member-evicted'; readonly member: Member }
  /** Tags, address or `streams` changed. */
  | { readonly type: 'member-updated'; readonly member: Member; readonly before: Member }
  /** Many members suspect this member again and again. It can be this node. */
  | { readonly type: 'member-unsound'; readonly member: Member }
  /** An unsound member has not been suspected for some time, or has restarted. */
  | { readonly type: 'member-sound'; readonly member: Member }
  /** The last live member of a zone has failed. Only with the option `zones`. */
  | { readonly type: 'zone-lost'; readonly zone: string }
  /** A lost zone has a live member again. */
  | { readonly type: 'zone-returned'; readonly zone: string }
  /** Other members suspected this node or declared it dead; it has refuted that. */
  | {
      readonly type: 'accused';
      readonly status: 'suspect' | 'dead';
      readonly accusers: readonly Accusation[];
      /** This node's health score at that time. */
      readonly health: number;
    }
  /** Two live nodes have the same name. `yields`: this node stops. */
  | { readonly type: 'name-conflict'; readonly name: string; readonly yields: boolean }
  /** No other live member is known. */
  | { readonly type: 'isolated' }
  /**
   * This node was offline or paused for longer than tombstones are kept, or had adopted a wrong
   * cluster time. It has cleared its member list and rejoins: `joined` follows, and
   * `member-joined` for each live member.
   */
  | {
      readonly type: 'slept';
      /** Minimum duration of the absence; 0 after a wrong cluster time. */
      readonly forMs: number;
      /** Number of live members in the cleared list. */
      readonly forgotten: number;
    }
  /**
   * Updates were rejected because their generation is more than a day in the future. Either that
   * member's clock or this node's clock is wrong, or the updates are forged.
   */
  | {
      readonly type: 'start-refused';
      readonly name: string;
      readonly start: number;
      /** Sender of the last one. */
      readonly from: Address;
      /** Number since the last such event. */
      readonly count: number;
    }
  /** A joining node was ignored, because it advertises the address of this node. */
  | { readonly type: 'own-address-claimed'; readonly name: string }
  /** This node is a member: after the first push-pull, or at once without seeds. */
  | { readonly type: 'joined'; readonly members: number }
  /** A seed has not accepted this node. It keeps trying unless `final`. */
  | {
      readonly type: 'join-failed';
      readonly code: 'NAME_TAKEN' | 'STREAM_BLOCKED' | 'UNREACHABLE';
      readonly seed: Address;
      readonly final: boolean;
    }
  /** This node has left and stops. */
  | { readonly type: 'departed'; readonly undelivered?: Undelivered };

/** Data of a node that no other member was known to have when the node left. */
export interface Undelivered {
  /** Number of published events. */
  readonly events: number;
  /** True for tags that are too many for a membership update. */
  readonly tags: boolean;
  /** Keys of its own state. */
  readonly state: readonly string[];
  /** Keys of the shared map that it wrote last. */
  readonly map: readonly string[];
}

/** Events of own state and the shared map. */
export type StateEvent =
  /** A key in the state of a member, this node included, has another value. */
  | {
      readonly type: 'state-changed';
      /** The member's name. */
      readonly name: string;
      readonly key: string;
      /** Undefined if the key was deleted, or the member ended or was removed. */
      readonly value: HeldValue | undefined;
      /** Undefined if there was no value. */
      readonly before: HeldValue | undefined;
      /** Version of the entry; 0 if the member ended or was removed. */
      readonly version: number;
    }
  /** A key of the shared map has another value. */
  | {
      readonly type: 'map-changed';
      readonly key: string;
      readonly value: HeldValue | undefined;
      readonly before: HeldValue | undefined;
      /** Undefined if this node cleared the map after a long absence. */
      readonly stamp: Stamp | undefined;
    }
  /**
   * There is no room for a value. A large one is reported once, small ones once a minute. This node
   * stores it when there is room.
   */
  | {
      readonly type: 'value-refused';
      /** Owner of the state entry; undefined for the shared map. */
      readonly name: string | undefined;
      readonly key: string;
      /** Size of the value in bytes. */
      readonly length: number;
    }
  /** One more member has a write that this node waits for. */
  | { readonly type: 'write-confirmed'; readonly id: number; readonly replicas: number }
  /** This node has the entries of the member that accepted it. Only after `syncWithServer`. */
  | { readonly type: 'synced' }
  /**
   * Pending writes to the map were dropped, because this node could not join within three seconds.
   */
  | { readonly type: 'map-unavailable'; readonly dropped: readonly string[] }
  /** Pending writes to the map have been applied. `dropped`: keys for which there was no room. */
  | { readonly type: 'map-ready'; readonly dropped: readonly string[] }
  /** Writes were rejected because the writer's clock is more than five minutes ahead. */
  | {
      readonly type: 'stamp-refused';
      readonly key: string;
      readonly aheadMs: number;
      /** The sender. */
      readonly from: Address;
      /** True if another node rejects this node's writes. */
      readonly own: boolean;
      /** Number since the last such event. */
      readonly count: number;
    };

/** Events of queries. */
export type QueryEvent =
  /** Another node sent a query. Call `respond` or `refuse` before `leftMs` is over. */
  | {
      readonly type: 'query-received';
      readonly id: QueryId;
      readonly name: string;
      readonly payload: Uint8Array;
      /** Name of the node that asks. */
      readonly from: string;
      readonly leftMs: number;
    }
  /** A member has received this node's query and not answered yet. */
  | { readonly type: 'query-acknowledged'; readonly id: QueryId; readonly by: string }
  | {
      readonly type: 'query-answered';
      readonly id: QueryId;
      readonly by: string;
      readonly value: Uint8Array;
    }
  | {
      readonly type: 'query-refused';
      readonly id: QueryId;
      readonly by: string;
      readonly why: Refusal;
      /** Error text if `why` is `failed`. */
      readonly value: Uint8Array;
    }
  /** The last event of a query. */
  | {
      readonly type: 'query-ended';
      readonly id: QueryId;
      readonly why: QueryEnd;
      readonly counts: QueryCounts;
    };

/** `complete`: all members answered or refused. `enough`: the wanted number of answers came. */
export type QueryEnd = 'complete' | 'enough' | 'deadline' | 'cancelled';

/** Results of one query so far. */
export interface QueryCounts {
  /** Number of members that the query is for. */
  readonly asked: number;
  /** Members known to have received it, including all counted below. */
  readonly acknowledged: number;
  readonly answered: number;
  /** Refusals by reason. */
  readonly refused: Readonly<Record<Refusal, number>>;
}

/** Events of topics. */
export type TopicEvent =
  /** A published event, also of this node. Each comes once, in the order of its publisher. */
  | {
      readonly type: 'event-published';
      readonly topic: string;
      /** '' for an event without a key. */
      readonly key: string;
      readonly format: Format;
      readonly body: Uint8Array;
      readonly origin: Origin;
      /** Number of the event among all events of this instance of the publisher, from 1. */
      readonly seq: number;
      /** True if it was published before this node joined. */
      readonly replayed: boolean;
    }
  /** Events of any topic that no reachable member stores any more. */
  | {
      readonly type: 'events-missed';
      readonly origin: Origin;
      readonly from: number;
      readonly to: number;
      /** True if they were published before this node joined. */
      readonly replayed: boolean;
    };

/** The send queue has room again, after `publish` was refused because it was full. */
export interface EventsDrained {
  readonly type: 'events-drained';
}

/** Events of identities, at most one a minute for each fault. */
export type IdentityEvent =
  /** This node has rejected input. `isSender`: a whole message, not an item in it. */
  | {
      readonly type: 'identity-rejected';
      readonly fault: IdentityFault;
      readonly from: Address;
      readonly nodeId: NodeId;
      readonly isSender: boolean;
      readonly count: number;
    }
  /** Another node refuses this one. Without `by`: the own certificate is not valid at this time. */
  | {
      readonly type: 'identity-refused';
      readonly fault: IdentityFault;
      readonly by: Address | undefined;
      readonly nodeId: NodeId;
    };

/** Events of direct messages. */
export type DirectEvent =
  /** A member sent a request. Call `reply` with its `number` before `leftMs` is over. */
  | {
      readonly type: 'direct-received';
      readonly number: number;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly from: string;
      readonly leftMs: number;
    }
  /** A request of this node has its reply, or will get none. */
  | {
      readonly type: 'direct-ended';
      readonly id: number;
      readonly outcome: DirectOutcome;
      readonly value: Uint8Array;
    };

export type DirectOutcome = ReplyKind | 'timeout' | 'unreachable';

/** The voters have decided on a job that this node applied for, or cannot decide. */
export interface JobDecided {
  readonly type: 'job-decided';
  readonly id: number;
  readonly outcome: JobOutcome;
}

export type JobOutcome =
  /** `ran`: this node may run the job. `dueMs`: the due time that the winner gave. */
  | { readonly result: 'ran' | 'elsewhere'; readonly dueMs: number }
  | { readonly result: 'no-majority'; readonly states: readonly string[] }
  | {
      readonly result: 'voters-differ';
      readonly member: string;
      readonly voters: readonly string[];
    };

/** `elsewhere`: the voters chose another call. `no-majority`: this call learnt of no choice. */
export type RunOnceResult = 'ran' | 'elsewhere' | 'no-majority';

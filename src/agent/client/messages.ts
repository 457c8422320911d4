/** Requests and answers of an agent. */
import type { RotatedKeys, RotationProgress } from '../../cluster/key-rotation.ts';
import type { ErrorCode } from '../../core/index.ts';
import type { AnswerError, QuerySummary } from '../../features/queries/api/answers.ts';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import type { Json } from '../../features/kit/content.ts';
import type { MapChange, StateChange } from '../../features/state/api/changes.ts';
import type { LockInfo, LockStatus } from '../../features/locks/api/lock-node.ts';
import type { Member } from '../../membership/api/member.ts';
import type { Overflow } from '../../features/kit/event-stream.ts';
import type { TopicNotice } from '../../features/topics/api/topic-notice.ts';
import type { Tags } from '../../membership/members/member-info.ts';
import type { AgentInfo } from './agent-info.ts';
import type { HistoryEntry } from '../../cluster/events/history-entry.ts';

export type { ShownProcess as MissingProcess } from '../../features/missing/api.ts';

/** Member as an agent lists it. */
export interface ListedMember extends Omit<Member, 'rttMs'> {
  /** Smoothed round trip of the agent's direct pings; null before the first reply. */
  readonly rttMs: number | null;
  /** Time of the last status change, in ms since 1970; null if no longer recorded. */
  readonly since: number | null;
  /** Time at which it became unsound. Absent for other members, and if it is not recorded. */
  readonly unsoundSince?: number;
}

/** Member with its recorded events, oldest first. */
export interface MemberDetails {
  readonly member: ListedMember;
  readonly history: readonly HistoryEntry[];
  /** The member that has recorded `history`, if that is not the answering node. */
  readonly recordedBy?: string;
  /**
   * When the member's process was paused for over a second, by its own account, in ms since 1970.
   * Missing if it didn't answer.
   */
  readonly pauses?: readonly { readonly from: number; readonly to: number }[];
  /** Sentences that explain the last suspicion and what to check. */
  readonly why: readonly string[];
}

/** Value as JSON or as base64. Both are missing if there is no value. */
export interface JsonContent<V = Json> {
  readonly value?: V | undefined;
  /** The bytes, if the value is a Uint8Array. */
  readonly base64?: string | undefined;
}

/** Key of the state or the map. Without a value if a large value has not arrived yet. */
export interface ListedEntry extends JsonContent {
  readonly key: string;
}

/** Change of a key. Without a value if the key was deleted. */
export type WatchNotice =
  | (Omit<StateChange, 'value' | 'before'> & ListedEntry)
  | (Omit<MapChange, 'value' | 'before'> & ListedEntry)
  | Overflow;

/**
 * Event of an agent: first a snapshot, then all events of the cluster. Changes of the state and the
 * map only if requested.
 */
export type AgentEvent =
  | {
      readonly type: 'snapshot';
      readonly info: AgentInfo;
      readonly members: readonly ListedMember[];
      /** Number of events that this snapshot replaces; null if unknown. */
      readonly missed: number | null;
    }
  | Exclude<ClusterEvent, StateChange | MapChange>
  | WatchNotice;

/** Answer to a query, or the summary at its end. */
export type QueryNotice =
  | ({
      readonly type: 'answer';
      readonly from: string;
      /** Set if this member cannot answer. */
      readonly error?: AnswerError;
    } & JsonContent)
  | ({ readonly type: 'summary' } & QuerySummary);

/** Query to the members with these names or tags, by default to all. */
export interface QueryRequest<V = Json> {
  readonly name: string;
  readonly payload?: V | undefined;
  readonly tags?: Tags | undefined;
  readonly names?: readonly string[] | undefined;
  readonly timeoutMs?: number | undefined;
  readonly limit?: number | undefined;
}

/** Event to publish. Give `value` or `base64`. */
export interface PublishRequest<V = Json> extends JsonContent<V> {
  readonly key?: string | undefined;
  /** Records the path of the event to each member. */
  readonly trace?: boolean | undefined;
}

/** Selects a traced event. Without fields: the newest. */
export interface TraceRequest {
  readonly origin?: string | undefined;
  readonly seq?: number | undefined;
}

/** Event of a topic, or a gap. */
export type FollowNotice =
  | (Omit<Extract<TopicNotice<Json>, { readonly type: 'event' }>, 'value'> & JsonContent)
  | Extract<TopicNotice<Json>, { readonly type: 'gap' }>
  | Overflow;

/** Tags of the node after a change. */
export interface TagsChanged {
  readonly tags: Tags;
  /** Keys that could not be removed because they did not exist. */
  readonly missing: readonly string[];
}

/** Result of using or removing a key. */
export interface KeyChanged {
  /** Members that did not report their keys, such as those of an earlier release. */
  readonly unconfirmed: readonly string[];
}

/** Rights of a client. Each role includes the ones before it. */
export interface Access {
  /** `none` if the agent requires a token. */
  readonly role: 'none' | 'read' | 'write' | 'admin';
  /** True if the client may simulate network faults. */
  readonly mayImpair: boolean;
}

/** Progress of a key rotation, then its result. */
export type RotationNotice =
  | ({ readonly type: 'progress' } & RotationProgress)
  | ({ readonly type: 'rotated' } & RotatedKeys)
  | { readonly type: 'stopped'; readonly code: ErrorCode; readonly message: string };

/** State of locks at an agent, with the holders and waiters of the whole cluster. */
export interface LockReport extends LockStatus {
  /** Null if no leader is known, because only the leader has the list. */
  readonly locks: readonly ListedLock[] | null;
}

export interface ListedLock extends LockInfo {
  /** Time of the grant, in ms since 1970. Absent if the holder has not told it. */
  readonly since?: number;
}

export interface LockRequest {
  readonly ifAvailable?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
  /** True if the client renews its lease, and loses the lock otherwise. */
  readonly renews?: boolean | undefined;
}

/** Event in the stream of a lock. Only `lost` can follow `granted`, and nothing the others. */
export type LockNotice =
  | { readonly type: 'granted'; readonly token: number; readonly lease: string }
  | { readonly type: 'busy' }
  | { readonly type: 'failed' | 'lost'; readonly code: ErrorCode; readonly message: string };

/** Entries in `GET /v1/history`: more than a person reads, and less than 1 MB. */
export const HISTORY_MAX = 500;

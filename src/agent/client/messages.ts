/** Requests and answers of a daemon. */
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

export type { ShownProcess as MissingProcess } from '../../cluster/discovery/port-watches.ts';

/** A member as listed by a daemon. */
export interface ListedMember extends Omit<Member, 'rttMs'> {
  /** Smoothed round-trip time of the daemon's direct pings; null before the first reply. */
  readonly rttMs: number | null;
  /** Time of the last status change, in ms since 1970; null if no longer recorded. */
  readonly since: number | null;
  /** When the member became unsound (degraded), if known. Set only for live, unsound members. */
  readonly unsoundSince?: number;
}

/** A member and its recorded events, oldest first. */
export interface MemberDetails {
  readonly member: ListedMember;
  readonly history: readonly HistoryEntry[];
  /** The member that recorded `history`, if it isn't the responding node. */
  readonly recordedBy?: string;
  /**
   * Process pauses of over a second, as reported by the member, in ms since 1970. Absent if it
   * didn't answer.
   */
  readonly pauses?: readonly { readonly from: number; readonly to: number }[];
  /** Sentences that explain the last suspicion and what to check. */
  readonly why: readonly string[];
}

/** A value as JSON or base64. Both fields are absent if there's no value. */
export interface JsonContent<V = Json> {
  readonly value?: V | undefined;
  /** The value in base64, if it's a Uint8Array. */
  readonly base64?: string | undefined;
}

/** An error as the daemon sends it. `cause` has the fields of a handler's error. */
export interface ErrorFields {
  readonly code: ErrorCode;
  readonly message: string;
  readonly cause?: unknown;
}

/** An event of a streamed call. The last one is `end` or `failed`. */
export type CallNotice =
  | ({ readonly type: 'item' } & JsonContent)
  | { readonly type: 'end' }
  | { readonly type: 'failed'; readonly error: ErrorFields };

/** An entry in the state or the map. */
export interface ListedEntry extends JsonContent {
  readonly key: string;
}

/** A change to a key. The value is absent if the key was deleted. */
export type WatchNotice =
  | (Omit<StateChange, 'value' | 'before'> & ListedEntry)
  | (Omit<MapChange, 'value' | 'before'> & ListedEntry)
  | Overflow;

/**
 * An event from a daemon: first a snapshot, then every cluster event. Changes to the state and the
 * map are included only on request.
 */
export type AgentEvent =
  | {
      readonly type: 'snapshot';
      readonly info: AgentInfo;
      readonly members: readonly ListedMember[];
      /** Number of events missed before this snapshot; null if unknown. */
      readonly missed: number | null;
    }
  | Exclude<ClusterEvent, StateChange | MapChange>
  | WatchNotice;

/** An answer to a query, or the final summary. */
export type QueryNotice =
  | ({
      readonly type: 'answer';
      readonly from: string;
      /** Set if the member couldn't answer. */
      readonly error?: AnswerError;
    } & JsonContent)
  | ({ readonly type: 'summary' } & QuerySummary);

/** A query to send. It goes to all members unless you filter by name or tag. */
export interface QueryRequest<V = Json> {
  readonly name: string;
  readonly payload?: V | undefined;
  readonly tags?: Tags | undefined;
  readonly names?: readonly string[] | undefined;
  readonly timeoutMs?: number | undefined;
  readonly limit?: number | undefined;
}

/** An event to publish. Set either `value` or `base64`. */
export interface PublishRequest<V = Json> extends JsonContent<V> {
  readonly key?: string | undefined;
  /** Records the event's path to each member. */
  readonly trace?: boolean | undefined;
}

/** Selects the newest traced event that matches all the fields that are set. */
export interface TraceRequest {
  readonly origin?: string | undefined;
  /** ID of the publisher. Unlike `origin`, it changes with a restart, which also resets `seq`. */
  readonly nodeId?: string | undefined;
  readonly seq?: number | undefined;
}

/** An event on a topic, or a notice that events were missed. */
export type FollowNotice =
  | (Omit<Extract<TopicNotice<Json>, { readonly type: 'event' }>, 'value'> & JsonContent)
  | Extract<TopicNotice<Json>, { readonly type: 'gap' }>
  | Overflow;

/** The node's tags after a change. */
export interface TagsChanged {
  readonly tags: Tags;
  /** Keys that could not be removed because they did not exist. */
  readonly missing: readonly string[];
}

/** Result of `useKey` or `removeKey`. */
export interface KeyChanged {
  /** Members that did not report their keys. */
  readonly unconfirmed: readonly string[];
}

/** A client's permissions. Each role includes the ones before it. */
export interface Access {
  /** `none` if the daemon requires a token. */
  readonly role: 'none' | 'read' | 'write' | 'admin';
  /** True if the client may simulate network faults. */
  readonly mayImpair: boolean;
}

/** Progress of a key rotation, then its result. */
export type RotationNotice =
  | ({ readonly type: 'progress' } & RotationProgress)
  | ({ readonly type: 'rotated' } & RotatedKeys)
  | { readonly type: 'stopped'; readonly code: ErrorCode; readonly message: string };

/** A daemon's lock status, with the holders and waiters across the cluster. */
export interface LockReport extends LockStatus {
  /** The locks currently held. Null if no leader is known, since only the leader has this list. */
  readonly locks: readonly ListedLock[] | null;
}

/** A held lock, as a daemon lists it. */
export interface ListedLock extends LockInfo {
  /** When the lock was granted, in ms since 1970. Absent if the holder hasn't reported it. */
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

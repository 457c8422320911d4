import type { NodeId } from '../../../core/index.ts';
import type { PacketAck } from './send-window.ts';
import type { Origin, PublishedEvent } from '../events/published-event.ts';

/** Pub/sub messages. A publisher (origin) is identified by its nodeId. */
export type TopicMessage =
  | TopicLink
  | TopicFlow
  | TopicFanOut
  | TopicDirect
  | TopicFetchReply
  | TopicDigest
  | TopicFetch
  | LogRangeRequest
  | LogRange
  | StartQuestion
  | TopicStarts;

/** Opens or closes an overlay link. `degree` is the sender's link count. Sent as a packet. */
export interface TopicLink {
  readonly type: 'topic-link';
  readonly step: LinkStep;
  readonly degree: number;
}
/** `urge`: a request that even a node with enough links accepts. `end`: there is no link. */
export type LinkStep = 'ask' | 'urge' | 'grant' | 'refuse' | 'end';

/** Events and control information on an overlay link. Sent as a packet. */
export interface TopicFlow {
  readonly type: 'topic-flow';
  /** Packet number to acknowledge; 0 if no acknowledgement is needed. */
  readonly number: number;
  readonly ack: PacketAck | undefined;
  /** Backpressure: how full the queues behind the sender are, 0 … 255. */
  readonly pressure: number;
  readonly notes: readonly LinkNote[];
  readonly runs: readonly EventRun[];
}

/** An event for the receiver to forward to nodeIds `first` to `last`. Sent as a packet. */
export interface TopicFanOut {
  readonly type: 'topic-fan-out';
  readonly first: NodeId;
  readonly last: NodeId;
  readonly runs: readonly [EventRun];
}

/** The sender's own events, sent directly to every member over a channel. Needs level 1. */
export interface TopicDirect {
  readonly type: 'topic-direct';
  /** True if a member may have missed some, so the receiver must announce them on its links. */
  readonly wantsAnnouncement: boolean;
  readonly runs: readonly EventRun[];
}

/** Events from one publisher, in ascending order. */
export interface EventRun {
  readonly origin: Origin;
  readonly events: readonly PublishedEvent[];
}

export type LinkNote =
  /** Stops (`prune`) or resumes (`graft`) events of a publisher on this link, as in Plumtree. */
  | { readonly type: 'prune' | 'graft'; readonly nodeId: NodeId }
  /** Announces events that the sender has (Plumtree's IHAVE). */
  | ({ readonly type: 'have' } & EventRange);

/** A contiguous range of one publisher's events that a node has. Empty if `last` < `first`. */
export interface EventRange {
  readonly nodeId: NodeId;
  readonly first: number;
  readonly last: number;
}

/** Requested events and the sender's ranges. Sent as a packet, or over a stream if large. */
export interface TopicFetchReply {
  readonly type: 'topic-page';
  readonly ranges: readonly EventRange[];
  readonly runs: readonly EventRun[];
}

/** Ranges of events that the sender has. Sent as a packet, or over a stream to a joining node. */
export interface TopicDigest {
  readonly type: 'topic-digest';
  /** `greeting`: sent to a joining node. `question`: requests the receiver's ranges. */
  readonly purpose: 'greeting' | 'question' | 'answer';
  /** 32-bit checksum of all ranges. */
  readonly checksum: number;
  readonly ranges: readonly EventRange[];
}

/** Requests events. Sent as a packet, and answered by `topic-page`s. */
export interface TopicFetch {
  readonly type: 'topic-want';
  readonly ranges: readonly FetchRange[];
}
export interface FetchRange {
  readonly nodeId: NodeId;
  readonly from: number;
  readonly to: number;
}

/** Asks a publisher which of its events it still has. */
export interface LogRangeRequest {
  readonly type: 'topic-doubt';
  readonly scope: 'range';
}

/** Asks which events existed `ageMs` ago. Answered by `topic-starts`. */
export interface StartQuestion {
  readonly type: 'topic-doubt';
  readonly scope: StartScope;
  /** An integer up to `AGE_MS_MAX`. */
  readonly ageMs: number;
}
/** The receiver's own events, or those of all publishers. */
export type StartScope = 'own' | 'all';

/** 24 days, the most that the wire format can hold. */
export const AGE_MS_MAX = 2 ** 31 - 2;

/** Reply to a `StartQuestion`. Sent as a packet, or over a stream if there are many publishers. */
export interface TopicStarts {
  readonly type: 'topic-starts';
  readonly scope: StartScope;
  readonly starts: readonly LogStart[];
}

/** The events of a replay, and those that existed at the time in question. */
export interface LogStart extends EventRange {
  readonly oldTo: number;
  /** Minimum age of that event. It is younger than asked if the sender has joined since. */
  readonly ageMs: number;
  /** Later events up to this one may have existed, too. 0 if there is no such doubt. */
  readonly unsureTo: number;
  /** True if the sender has events before `first`, which exceed the limits of a replay. */
  readonly isCut: boolean;
}

/** A publisher's reply: its oldest stored event and its latest one. */
export interface LogRange {
  readonly type: 'topic-word';
  readonly first: number;
  /** Below `first` if there are none. */
  readonly last: number;
}

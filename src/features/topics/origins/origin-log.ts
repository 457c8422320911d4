/**
 * State of one publisher at this node: its events, its broadcast tree, and the events that other
 * members claim to have.
 */
import { BoundedMap, hashText, coverageMark, type NodeId, type Peer } from '../../../core/index.ts';
import {
  AHEAD_MAX,
  LOG_LIMITS,
  PublisherEventLog,
  type PlaceholderFactory,
} from '../events/publisher-event-log.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { keepsCopies } from '../../../membership/joining/keeps-copies.ts';
import { EventTimeline } from '../events/event-timeline.ts';
import { BroadcastTree } from './broadcast-tree.ts';
import { eventCount, sliceOf } from '../events/event-pack.ts';
import type { EventRange } from '../wire/messages.ts';
import { supersededRange, type Origin, type PublishedEvent } from '../events/published-event.ts';
import { CLOSED_MS } from '../events/times.ts';

/** The events that a member claims to have. */
interface PeerClaim {
  readonly first: number;
  readonly last: number;
  /** Fetches from this member that did not bring the event. */
  failures: number;
}

/** A request for missing events that is not fully answered. */
interface OpenFetch {
  readonly peer: Peer;
  /** The next event when the request was sent, or when its last reply arrived. */
  next: number;
  readonly to: number;
  readonly timeoutMs: number;
  deadlineMs: number;
  /** Pages in a row without the next event, as replies to earlier requests are. */
  latePages: number;
}

/** The events from before the start of a log, while they are being fetched. */
export interface Replay {
  readonly log: PublisherEventLog<PublishedEvent>;
  /** The earliest event that a member has offered. */
  first: number;
  last: number;
  /** The last event that the application has got, or a gap for. */
  reportedTo: number;
  /** Requests in a row without a new event, and the time of the next one. */
  failures: number;
  retryMs: number;
  /** Time since when it could not go on. */
  stalledMs: number | undefined;
}

export class OriginLog {
  readonly nodeId: NodeId;
  /** Part of the checksum of all logs. */
  readonly hash: number;
  /** The name is empty until an event has arrived. */
  publisher: Origin;
  /** Where the member list last had the publisher. The list grows with each deploy. */
  slot = -1;
  readonly log: PublisherEventLog<PublishedEvent>;
  readonly tree = new BroadcastTree();
  readonly timeline = new EventTimeline();
  /** The part of `memory` that the budget knows of. */
  countedMemory = 0;
  /** True once an event has arrived on a link. */
  usesLinks = false;
  /** True if events came straight from the publisher, and no link has been told of them. */
  isUnannounced = false;
  lastEventMs = -Infinity;
  /** Start of the first known successor with the publisher's name. */
  replacedMs: number | undefined;
  /** The last event that was queued on all links. The next link that opens gets later ones. */
  offeredTo = 0;
  /** The last event that another member is known to have. */
  sharedTo = 0;
  readonly #view: FeatureView | undefined;
  readonly #total: { bytes: number };
  /** A link may still have an announcement of this log queued, which must then claim nothing. */
  #isRemoved = false;
  /** Sequence number of the latest stored event for each topic and key. */
  #latestByKey: Map<string, number> | undefined;

  // Events published before this node joined.

  /** How sure this node is of `replayedTo`, see `start/start-finder.ts`. */
  start: 'open' | 'assumed' | 'known' = 'open';
  replayedTo = 0;
  replay: Replay | undefined;
  /** Members that have said where they would start. */
  witnesses: BoundedMap<Peer, true> | undefined;

  // Missing events.

  readonly claims = new BoundedMap<Peer, PeerClaim>(CLAIMS_MAX);
  openFetch: OpenFetch | undefined;
  nextFetchMs = Infinity;
  /** Time since when the next event is known to exist and missing here. */
  missingSinceMs: number | undefined;
  /** Fetches in a row without a new event. */
  failedFetches = 0;
  /** Time at which a link last brought several events at once in its channel. */
  busyMs = -Infinity;
  /** Until this time, announced events are probably queued at the parent. */
  patientUntilMs = -Infinity;
  /** Fetches since an event last arrived on a link. */
  fetchesSincePush = 0;

  // Reports of the publisher.

  /** The first event that the publisher still has. */
  publisherFirst = 1;
  requestedMs = -Infinity;
  /** Requests since the latest report. */
  openRequests = 0;

  /** @param total size of all logs of this node */
  constructor(publisher: Origin, total = { bytes: 0 }, view?: FeatureView) {
    this.#view = view;
    this.#total = total;
    this.nodeId = publisher.nodeId;
    this.publisher = publisher;
    this.log = new PublisherEventLog(PLACEHOLDERS, LOG_LIMITS, total);
    this.hash = hashText(publisher.nodeId);
  }

  /** The last delivered event. */
  get last(): number {
    return this.log.next - 1;
  }

  /** Ends at 0 while this node has nothing but a number, because no member may count on it then. */
  get range(): EventRange {
    const { first, next } = this.log;
    const isBare = this.#isRemoved || (this.replay !== undefined && first === next);
    return { nodeId: this.nodeId, first: isBare ? 1 : first, last: isBare ? 0 : next - 1 };
  }

  get memory(): number {
    return this.log.memory + (this.replay?.log.memory ?? 0);
  }

  /** True if the start is only assumed, and no event has been delivered as new. */
  get mayStartLater(): boolean {
    return this.start === 'assumed' && this.last <= this.replayedTo;
  }

  /** True if the log has dropped events that are later than those of its incomplete replay. */
  get hasLostReplay(): boolean {
    return this.replay !== undefined && this.log.first > this.replay.last + 1;
  }

  /** The events that a new listener or member gets. A log may hold more, for repairs. */
  get replayRange(): EventRange {
    const all = { nodeId: this.nodeId, first: this.log.first, last: this.last };
    let left = LOG_LIMITS.eventsMax;
    let room = LOG_LIMITS.bytesMax;
    for (const item of this.log.newest()) {
      if (item.last > this.last) continue;
      left -= eventCount(item);
      room -= item.bytes;
      if (room < 0) return { ...all, first: item.last + 1 };
      if (left < 0) return { ...all, first: item.seq - left };
    }
    return all;
  }

  /** True if events arrive at a high rate, or did a moment ago. */
  isBusy(now: number): boolean {
    return now < this.busyMs + BUSY_MS;
  }

  /** True if many events or bytes wait behind a missing one. */
  get isFarBehind(): boolean {
    return this.log.highest - this.last > AHEAD_MAX || this.log.waitingBytes > FAR_BEHIND_BYTES;
  }

  /** Starts the log after `last`. Call it only while the log has no delivered event. */
  startAfter({ first, last }: EventRange): void {
    const { next } = this.log;
    const replay = (this.replay ??= {
      log: new PublisherEventLog(PLACEHOLDERS, LOG_LIMITS, this.#total),
      first: Infinity,
      last,
      reportedTo: next - 1,
      failures: 0,
      retryMs: -Infinity,
      stalledMs: undefined,
    });
    replay.last = Math.max(replay.last, last);
    replay.first = Math.max(Math.min(replay.first, first, replay.last + 1), replay.reportedTo + 1);
    for (const item of this.log.skipTo(last + 1)) this.addToReplay(item);
  }

  /** Gives up the events of an incomplete replay before this number, whoever offers them. */
  skipReplayTo(first: number): void {
    this.replay?.log.skipTo(Math.min(first, this.replay.last + 1));
  }

  /** Stores the part of an item that belongs to the incomplete replay. */
  addToReplay(item: PublishedEvent): void {
    const { replay } = this;
    if (replay === undefined || item.seq > replay.last || item.form === 'named') return;
    replay.log.add(sliceOf(item, item.seq, Math.min(item.last, replay.last)), Infinity);
  }

  /** Puts the events of the replay before those of the log, or drops them if a gap is between. */
  endReplay(): void {
    const { log: earlier } = this.replay!;
    this.replay = undefined;
    if (earlier.next !== this.log.first) {
      earlier.skipTo(Infinity);
      return;
    }
    const keyed = [...earlier.newest()].filter(({ key }) => key !== '');
    this.log.prepend(earlier);
    for (const { topic, key, seq } of keyed) {
      const latestByKey = (this.#latestByKey ??= new Map());
      if (latestByKey.has(`${topic}\0${key}`)) this.log.supersede(seq);
      else latestByKey.set(`${topic}\0${key}`, seq);
    }
  }

  /** Drops the oldest delivered events below a number, until this memory is free. */
  dropBelow(end: number, memory: number): void {
    const target = this.memory - memory;
    this.replay?.log.dropBelow(Infinity, memory);
    this.forgetKeysOf(this.log.dropBelow(end, this.memory - target));
  }

  /** Call it when the log is removed. Its replay then counts as lost. */
  dropAll(): void {
    this.#isRemoved = true;
    this.log.skipTo(Math.max(this.log.highest, this.last) + 2);
  }

  /** Gives up missing events before this number. */
  skipTo(next: number): void {
    this.forgetKeysOf(this.log.skipTo(next));
    this.missingSinceMs = undefined;
  }

  /** @param hasAnswered the member has just sent events or a report, so its failures are reset */
  addClaim(peer: Peer, first: number, last: number, hasAnswered = false): void {
    const failures = hasAnswered ? 0 : (this.claims.get(peer)?.failures ?? 0);
    if (last > this.sharedTo && (this.#view === undefined || keepsCopies(this.#view, peer)))
      this.sharedTo = last;
    this.claims.setNewest(peer, { first, last, failures });
  }

  /** The members that had the stored events may be gone. */
  markUnshared(): void {
    this.sharedTo = Math.min(this.sharedTo, this.log.first - 1);
  }

  /** The highest event that is stored here or claimed by a member. */
  get claimedLast(): number {
    let last = this.log.highest;
    for (const claim of this.claims.values()) last = Math.max(last, claim.last);
    return last;
  }

  /** Replaces the previous event of the same topic and key by a placeholder. */
  supersedePrevious({ topic, key, seq }: PublishedEvent): void {
    if (key === '') return;
    const latestByKey = (this.#latestByKey ??= new Map());
    const id = `${topic}\0${key}`;
    const before = latestByKey.get(id);
    latestByKey.set(id, seq);
    if (before === undefined) return;
    coverageMark('event-skipped');
    this.log.supersede(before);
  }

  /** Call it with events that the log has removed. */
  forgetKeysOf(events: readonly PublishedEvent[]): void {
    if (this.#latestByKey === undefined) return;
    for (const { topic, key, seq } of events) {
      const id = `${topic}\0${key}`;
      if (this.#latestByKey.get(id) === seq) this.#latestByKey.delete(id);
    }
  }
}

const PLACEHOLDERS: PlaceholderFactory<PublishedEvent> = {
  isPlaceholder: ({ form }) => form === 'skipped',
  make: supersededRange,
  slice: sliceOf,
};

/** Leaves room in the log for the events that are on their way when publishers start to wait. */
const FAR_BEHIND_BYTES = LOG_LIMITS.bytesMax / 4;
/** A publisher counts as busy until the link to a silent parent would have been closed. */
const BUSY_MS = CLOSED_MS;
/** All links, and a few members from anti-entropy. */
const CLAIMS_MAX = 16;

import { ReceiveWindow, SendWindow } from './send-window.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { Peer } from '../../../core/index.ts';
import type { EventPath, PublishedEvent } from '../published-event.ts';
import { eventCount } from '../event-pack.ts';
import type { OriginLog } from '../origin-log.ts';

/** An event or a pack that waits to be sent on a link. */
export interface QueuedEvent {
  readonly origin: OriginLog;
  readonly event: PublishedEvent;
  readonly path: EventPath;
}

/** The content of a sent packet, kept until it is acknowledged. */
export interface PacketContent {
  readonly events: readonly QueuedEvent[];
  readonly treeUpdates: readonly OriginLog[];
}

/** This node's side of a link: windows, timers and the send queue. */
export class OverlayLink {
  readonly peer: Peer;
  /** 0 to 15, unique among this node's links. */
  readonly index: number;
  readonly sendWindow: SendWindow<PacketContent>;
  readonly receiveWindow = new ReceiveWindow();
  readonly inChannel = new ChannelContent();
  /** Publishers for which a prune or graft must be sent. */
  readonly treeUpdates = new Set<OriginLog>();
  /** Publishers for which a `have` must be sent. */
  readonly haves = new Set<OriginLog>();
  /** Time at which queued events are sent even if they do not fill a packet. */
  sendDueMs = Infinity;
  ackDueMs = Infinity;
  haveDueMs = Infinity;
  /** Time of the earliest timer that is set. */
  timerMs = Infinity;
  /** Received packets that are not acknowledged yet. */
  unacked = 0;
  lastArrivalMs = 0;
  /** How full the queues behind the other side are, 0 to 255, as it reported. */
  pressure = 0;
  pressureMs = 0;
  /** The pressure that this node has last reported. */
  reportedPressure = 0;
  /** Until this time the other side needs reports of pressure, because its events are forwarded. */
  reportUntilMs = -Infinity;
  /** Time at which an event was last queued. */
  queuedMs = -Infinity;
  /** Events in a row that were queued right after the one before. */
  followers = 0;
  /** Until this time events go in the channel, if it is open. */
  channelUntilMs = -Infinity;
  /** Time at which the other side has probably fetched the large events that were announced. */
  fetchedMs = -Infinity;
  /** Load of the events sent since the last check, see `backpressure.ts`. */
  sentLoad = 0;
  /** Rises with each check in which the link holds publishers up, and falls with each other. */
  slowChecks = 0;
  /** The queue here was at least half full at some time since the last check. */
  wasFull = false;
  /** What was sent has not been acknowledged for a second. */
  isStalled = false;
  /** Checks since a link that should use its channel has stalled; 0 after any sign of life. */
  silentChecks = 0;
  /** Until this time the queued events wait for the channel, and packets carry none. */
  heldUntilMs = -Infinity;
  /** The queue was cleared recently because it was too long. */
  hasOverflowed = false;
  /** The link was full for so long that publishers no longer wait for it. */
  isSlow = false;
  lastReceivedMs: number;
  readonly #queue = new Fifo<QueuedEvent>();
  #queuedBytes = 0;
  #queuedEvents = 0;
  /** Queue length at which superseded events are removed. */
  #compactAt = COMPACTION_MIN;

  constructor(peer: Peer, index: number, firstNumber: number, now: number) {
    this.peer = peer;
    this.index = index;
    this.sendWindow = new SendWindow(firstNumber, now);
    this.lastReceivedMs = now;
  }

  /** Number of queued items. At most an eighth of them are superseded. */
  get queued(): number {
    return this.#queue.length;
  }

  /** Counts each event of a pack. */
  get queuedEvents(): number {
    return this.#queuedEvents;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get head(): QueuedEvent | undefined {
    return this.#queue.head;
  }

  /** Number of the first event of a publisher that is in the channel or in the queue. */
  firstUndelivered(origin: OriginLog): number | undefined {
    let first = this.inChannel.events().find((queued) => queued.origin === origin);
    for (let i = 0; first === undefined && i < this.queued; i++) {
      if (this.#queue.at(i)!.origin === origin) first = this.#queue.at(i);
    }
    return first?.event.seq;
  }

  /** The member runs, so packets may carry events again from this time. */
  endSilence(packetsFromMs: number): void {
    this.silentChecks = 0;
    this.heldUntilMs = Math.min(this.heldUntilMs, packetsFromMs);
  }

  push(queued: QueuedEvent): void {
    this.#queue.push(queued);
    this.#count(queued, 1);
    if (this.queued >= this.#compactAt) this.#compact();
  }

  /** Puts lost events before all others. */
  pushFirst(list: readonly QueuedEvent[]): void {
    this.#queue.unshift(list);
    for (const queued of list) this.#count(queued, 1);
  }

  shift(): void {
    this.#count(this.#queue.shift()!, -1);
    this.#compactAt = Math.min(this.#compactAt, compactionSize(this.queued));
  }

  clear(): QueuedEvent[] {
    this.#queuedBytes = 0;
    this.#queuedEvents = 0;
    return this.#queue.clear();
  }

  #count({ event }: QueuedEvent, sign: 1 | -1): void {
    this.#queuedBytes += sign * event.bytes;
    this.#queuedEvents += sign * Math.max(1, eventCount(event));
  }

  /** Removes superseded events, but keeps one for each placeholder, which must be sent. */
  #compact(): void {
    const sent = new Map<OriginLog, PublishedEvent>();
    const kept = this.clear().filter((queued) => {
      const { origin } = queued;
      const event = currentEvent(queued);
      if (event.form !== 'skipped') return true;
      const isDuplicate = sent.get(origin) === event;
      sent.set(origin, event);
      return !isDuplicate;
    });
    this.pushFirst(kept);
    this.#compactAt = compactionSize(kept.length);
  }
}

/** The events that the channel of a link may not have delivered yet. */
class ChannelContent {
  readonly #batches = new Fifo<{
    readonly events: readonly QueuedEvent[];
    readonly bytes: number;
  }>();
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#batches.length === 0;
  }

  add(events: readonly QueuedEvent[], bytes: number): void {
    this.#batches.push({ events, bytes });
    this.#bytes += bytes;
  }

  /** Keeps the latest batches that are enough to make up the unacknowledged bytes. */
  trimTo(unackedBytes: number): void {
    while (!this.isEmpty && this.#bytes - this.#batches.head!.bytes >= unackedBytes)
      this.#bytes -= this.#batches.shift()!.bytes;
  }

  events(): QueuedEvent[] {
    const batches = this.#batches;
    return Array.from({ length: batches.length }, (_, i) => batches.at(i)!.events).flat();
  }
}

/** A queued event, or its placeholder if a newer one with the same key has replaced it. */
export function currentEvent({ event, origin }: QueuedEvent): PublishedEvent {
  return event.key === '' ? event : (origin.log.get(event.seq) ?? event);
}

/** Growth by an eighth keeps the cost of compaction small for each queued event. */
function compactionSize(queued: number): number {
  return Math.max(COMPACTION_MIN, queued + queued / 8);
}

const COMPACTION_MIN = 64;

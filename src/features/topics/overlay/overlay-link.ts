import { ReceiveWindow, SendWindow } from './send-window.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { Peer } from '../../../core/index.ts';
import type { EventPath, PublishedEvent } from '../published-event.ts';
import type { OriginLog } from '../origin-log.ts';

/** An event that waits to be sent on a link. */
export interface QueuedEvent {
  readonly origin: OriginLog;
  readonly seq: number;
  readonly path: EventPath;
  readonly bytes: number;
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
  /** The highest of this node's own events that the other side has acknowledged. */
  ownAckedSeq = 0;
  /** Time since when queues here or behind the other side are full enough to slow publishers. */
  fullSinceMs = Infinity;
  /** Sent packets have not been acknowledged for a second. */
  isStalled = false;
  /** The queue was cleared recently because it was too long. */
  hasOverflowed = false;
  /** The link was full for so long that publishers no longer wait for it. */
  isSlow = false;
  lastReceivedMs: number;
  readonly #queue = new Fifo<QueuedEvent>();
  #queuedBytes = 0;
  /** Queue length at which superseded events are removed. */
  #compactAt = COMPACTION_MIN;

  constructor(peer: Peer, index: number, firstNumber: number, now: number) {
    this.peer = peer;
    this.index = index;
    this.sendWindow = new SendWindow(firstNumber, now);
    this.lastReceivedMs = now;
  }

  /** Number of queued events. At most an eighth of them are superseded. */
  get queued(): number {
    return this.#queue.length;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get head(): QueuedEvent | undefined {
    return this.#queue.head;
  }

  push(queued: QueuedEvent): void {
    this.#queue.push(queued);
    this.#queuedBytes += queued.bytes;
    if (this.queued >= this.#compactAt) this.#compact();
  }

  /** Puts lost events before all others. */
  pushFirst(list: readonly QueuedEvent[]): void {
    this.#queue.unshift(list);
    for (const { bytes } of list) this.#queuedBytes += bytes;
  }

  shift(): void {
    this.#queuedBytes -= this.#queue.shift()?.bytes ?? 0;
    this.#compactAt = Math.min(this.#compactAt, compactionSize(this.queued));
  }

  clear(): QueuedEvent[] {
    this.#queuedBytes = 0;
    return this.#queue.clear();
  }

  /** Removes superseded events, but keeps one for each placeholder, which must be sent. */
  #compact(): void {
    const sent = new Map<OriginLog, PublishedEvent>();
    const kept = this.clear().filter(({ origin, seq }) => {
      const event = origin.log.get(seq);
      if (event?.form !== 'skipped') return true;
      const isDuplicate = sent.get(origin) === event;
      sent.set(origin, event);
      return !isDuplicate;
    });
    this.pushFirst(kept);
    this.#compactAt = compactionSize(kept.length);
  }
}

/** Growth by an eighth keeps the cost of compaction small for each queued event. */
function compactionSize(queued: number): number {
  return Math.max(COMPACTION_MIN, queued + queued / 8);
}

const COMPACTION_MIN = 64;

/**
 * Carries messages between two instances once and in order, across broken and parallel TCP
 * connections (go-back-N).
 *
 * A sender without acknowledgements asks for one, and retransmits only if the receiver reports a
 * gap. So a slow link carries no duplicates.
 *
 * A batch of replies needs no acknowledgement of its own, if it is the only one that acknowledges
 * their requests: after its loss, the other side asks. Such replies are *parked*.
 *
 * | a message is … | until                                            | and is then … |
 * | -------------- | ------------------------------------------------ | ------------- |
 * | unsent         | it leaves in such a batch of replies             | parked        |
 * | unsent         | it leaves in another batch                       | awaited       |
 * | parked         | another kind of batch leaves, or a gap is known  | awaited       |
 * | awaited        | the other side reports a gap                     | unsent        |
 * | any            | it is acknowledged, or is first and has expired  | dropped       |
 */
import { coverageMark } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import type { Message } from '../../membership/wire/messages.ts';
import type { Batch } from './messages.ts';
import { ACK_MS, ANSWER_MS, CHECK_MS, SLOW_ACK_MS } from './way.ts';

/** A message with `remainingMs` leaves with the time that remains until its deadline. */
export interface CarriedMessage extends Message {
  readonly remainingMs?: number;
}

/** Totals of all channels of a node. */
export interface ChannelTotals {
  /** A new channel counts on from here, because its receiver may remember an earlier one. */
  messages: number;
  queuedBytes: number;
  waitingBytes: number;
}

export interface Queued {
  /** Undefined for a clock probe. */
  readonly message: CarriedMessage | undefined;
  readonly bytes: number;
  readonly queuedMs: number;
  /** After this time it is dropped once it is first in the queue. Until then it can be sent. */
  readonly deadlineMs: number;
  /** False if it has never left this node. */
  wasSent: boolean;
}

type MessageTest = (message: Message | undefined) => boolean;

export class Channel {
  /** Size of the messages that are not acknowledged, sent or not. */
  queuedBytes = 0;
  /** Size of the messages that the last batch carried. */
  batchBytes = 0;
  readonly #totals: ChannelTotals;
  readonly #isReply: MessageTest;
  readonly #allowsSlowAck: MessageTest;
  readonly #unsent = new Fifo<Queued>();
  readonly #unacked = new Fifo<Queued>();
  #unackedBytes = 0;
  /** Number of the first queued message. */
  #oldest: number;
  #progressMs = 0;
  /** Messages that were sent with this number or a later one are parked. */
  #parkedFrom = 0;
  /** Since then the channel has awaited acknowledgements without a break. */
  #awaitingMs = 0;
  /** Messages from this number on all allow a slow acknowledgement. */
  #slowFrom = 0;
  /** How late the last acknowledgement was, and the better of the last two. */
  #lastLateMs = 0;
  #lagMs = 0;
  #mayRetransmit = true;
  #wantsAck = false;
  /** Number of the next message to receive. */
  #expected = 0;
  #ack: 'sent' | 'delayed' | 'due' | 'gap' = 'sent';
  /** Since then this side owes an acknowledgement. */
  #owedMs = 0;
  /** How long it may wait. One message that doesn't allow a slow acknowledgement shortens that. */
  #ackDelayMs = SLOW_ACK_MS;
  /** The local clock minus that of the other side, plus the shortest delay. */
  #clockOffsetMs = Infinity;
  #probedMs = -Infinity;

  constructor(totals: ChannelTotals, isReply: MessageTest, allowsSlowAck: MessageTest) {
    this.#isReply = isReply;
    this.#allowsSlowAck = allowsSlowAck;
    this.#totals = totals;
    this.#oldest = totals.messages;
  }

  get unsentBytes(): number {
    return this.queuedBytes - this.#unackedBytes;
  }

  /** True if messages wait and the window has room. */
  get hasMessages(): boolean {
    return this.#unsent.length > 0 && this.#unackedBytes < WINDOW_BYTES;
  }

  /** True if a batch must leave even without messages. */
  get isAckDue(): boolean {
    return this.#wantsAck || this.#ack === 'due' || this.#ack === 'gap';
  }

  /** True if neither side waits for an acknowledgement. */
  get isIdle(): boolean {
    return !this.#awaitsAck && this.#ack === 'sent';
  }

  /** Time at which a delayed acknowledgement must leave. */
  get ackDueMs(): number {
    return this.#ack === 'sent' ? Infinity : this.#owedMs + this.#ackDelayMs;
  }

  get #awaitsAck(): boolean {
    return this.#oldest < this.#parkedFrom || this.#unsent.length > 0;
  }

  /** Number of the next message to be sent. */
  get #sentEnd(): number {
    return this.#oldest + this.#unacked.length;
  }

  /** Time without an acknowledgement while messages wait for one, less any extra delay. */
  silentMs(now: number): number {
    if (!this.#awaitsAck) return 0;
    const extraMs = this.#oldest >= this.#slowFrom ? SLOW_ACK_MS - ACK_MS : 0;
    return Math.max(0, now - Math.max(this.#awaitingMs, this.#progressMs) - extraMs);
  }

  /** Time for which the oldest message has waited for its acknowledgement. */
  delayMs(now: number): number {
    const oldest = this.#unacked.head ?? this.#unsent.head;
    return this.#awaitsAck ? now - Math.max(this.#awaitingMs, oldest!.queuedMs) : 0;
  }

  /** By how much acknowledgements keep being late, because the member is busy or the link full. */
  lagMs(now: number): number {
    return now - this.#progressMs < LAG_MEMORY_MS ? this.#lagMs : 0;
  }

  /** Number of the next message to be queued. */
  get end(): number {
    return this.#sentEnd + this.#unsent.length;
  }

  /** True if all messages before this number are acknowledged, parked or dropped. */
  isPast(end: number): boolean {
    return end <= (this.#oldest < this.#parkedFrom ? this.#oldest : this.#sentEnd);
  }

  enqueue(message: Queued['message'], size: number, now: number, deadlineMs: number): void {
    if (!this.#awaitsAck) this.#awaitingMs = now;
    if (!this.#allowsSlowAck(message)) {
      // The extra delay of earlier messages must not turn into silence.
      if (this.#oldest >= this.#slowFrom) this.#awaitingMs = now - this.silentMs(now);
      this.#slowFrom = this.end + 1;
    }
    const bytes = size + OVERHEAD_BYTES;
    this.#unsent.push({ message, bytes, queuedMs: now, deadlineMs, wasSent: false });
    this.#totals.messages++;
    this.#addBytes(bytes);
  }

  /**
   * Returns the next batch. It has at least one message, unless `room` is 0.
   *
   * @param bytesMax a larger message is dropped
   */
  next(now: number, room: number, bytesMax = Infinity): Batch {
    const seq = this.#sentEnd;
    const hasParked = seq > Math.max(this.#oldest, this.#parkedFrom);
    if (!this.#awaitsAck) this.#awaitingMs = now;
    const messages = this.#take(now, room, bytesMax);
    if (this.#ack !== 'delayed' || !this.#areReplies(messages)) this.#parkedFrom = this.#sentEnd;
    const batch: Batch = {
      type: 'channel-batch',
      ack: this.#expected,
      hasGap: this.#ack === 'gap',
      wantsAck: this.#wantsAck || (hasParked && messages.length === 0),
      oldest: this.#oldest,
      seq,
      sentMs: Math.floor(now),
      messages,
    };
    this.#ack = 'sent';
    this.#ackDelayMs = SLOW_ACK_MS;
    this.#wantsAck = false;
    return batch;
  }

  #take(now: number, room: number, bytesMax: number): Batch['messages'] {
    const messages: (Message | undefined)[] = [];
    this.batchBytes = 0;
    if (room === 0) return messages;
    while (this.hasMessages) {
      const queued = this.#unsent.head!;
      if (messages.length > 0 && this.batchBytes + queued.bytes > room) break;
      this.#unacked.push(this.#unsent.shift()!);
      queued.wasSent = true;
      this.#unackedBytes += queued.bytes;
      this.batchBytes += queued.bytes;
      const { bytes, deadlineMs, message } = queued;
      const isDropped = message === undefined || bytes > bytesMax;
      messages.push(isDropped ? undefined : withRemainingTime(message, deadlineMs, now));
    }
    return messages;
  }

  #unpark(now: number): void {
    if (!this.#awaitsAck) this.#awaitingMs = now;
    this.#parkedFrom = this.#sentEnd;
  }

  #areReplies(messages: Batch['messages']): boolean {
    return messages.length > 0 && messages.every(this.#isReply);
  }

  /** Returns a batch that only asks for an acknowledgement, for another way than the usual one. */
  question(now: number): Batch {
    this.#unpark(now);
    const [ack, seq, sentMs] = [this.#expected, this.#oldest, Math.floor(now)];
    const flags = { hasGap: false, wantsAck: true };
    return { type: 'channel-batch', ...flags, ack, oldest: seq, seq, sentMs, messages: [] };
  }

  /** Returns the new messages, if none before them is missing. */
  receive(batch: Batch, now: number): Batch['messages'] {
    const { oldest, seq, messages, wantsAck } = batch;
    const areParked = batch.ack > this.#oldest && this.#areReplies(messages);
    this.#expected = Math.max(this.#expected, oldest);
    // While a reply is missing, its request stays unacknowledged, so that this side goes on asking.
    if (!areParked || seq <= this.#expected || batch.hasGap) this.#applyAck(batch, now);
    if (messages.length === 0 && !wantsAck) return [];
    if (seq > this.#expected) {
      this.#ack = 'gap';
      return [];
    }
    if (this.#ack === 'sent') this.#owedMs = now;
    if (!messages.every(this.#allowsSlowAck)) this.#ackDelayMs = ACK_MS;
    if (wantsAck) this.forceAck();
    else if (this.#ack === 'sent' && !areParked) this.#ack = 'delayed';
    if (seq < this.#expected) coverageMark('fragment-repeated');
    const added = messages.slice(this.#expected - seq);
    this.#expected += added.length;
    return added;
  }

  /** Time by which a batch has arrived later than the fastest one. Call it after `receive`. */
  waitedMs({ sentMs, type }: Batch, now: number): number {
    if (type !== 'channel-batch') return 0;
    this.#clockOffsetMs = Math.min(this.#clockOffsetMs, now - sentMs);
    return Math.max(0, Math.floor(now - sentMs - this.#clockOffsetMs) - CLOCK_STEP_MS);
  }

  /**
   * Checks the clock offset if messages seem late. Either they were delayed, or the sender's clock
   * has fallen behind through drift or a suspend. Only a round trip can tell, so this queues an
   * empty message, whose acknowledgement corrects the offset.
   */
  probeClockIfLate(waitedMs: number, now: number): void {
    if (waitedMs < LATE_MS || now < this.#probedMs + PROBE_INTERVAL_MS) return;
    this.#probedMs = now;
    this.enqueue(undefined, 1, now, now + PROBE_INTERVAL_MS);
    this.requestAck(false);
  }

  /** Lets the next batch leave even without messages. */
  forceAck(): void {
    if (this.#ack !== 'gap') this.#ack = 'due';
  }

  /**
   * Lets the next batch ask for an acknowledgement, which shows if messages were lost.
   *
   * @param mayRepeat true if a gap that was already reported may cause another retransmission
   */
  requestAck(mayRepeat = true): void {
    this.#wantsAck = true;
    this.#mayRetransmit ||= mayRepeat;
  }

  /** Drops expired messages, and ends a delay of an acknowledgement that is nearly over. */
  handleCheck(now: number): void {
    if (now > this.ackDueMs - CHECK_MS) this.forceAck();
    this.#dropWhile(({ deadlineMs }) => deadlineMs <= now);
  }

  /** Drops all messages, and returns them. */
  clear(): Queued[] {
    const dropped: Queued[] = [];
    this.#dropWhile((queued) => dropped.push(queued) > 0);
    return dropped;
  }

  #noteLag(now: number): void {
    const allowedMs = this.#oldest >= this.#slowFrom ? SLOW_ACK_MS : ACK_MS;
    const lateMs = Math.max(0, this.delayMs(now) - allowedMs);
    this.#lagMs = Math.min(lateMs, this.#lastLateMs, ANSWER_MS);
    this.#lastLateMs = lateMs;
  }

  #applyAck({ ack, hasGap, sentMs }: Batch, now: number): void {
    if (ack > this.#oldest) {
      // The batch left after the last message that it acknowledges, which bounds the clock offset.
      const queuedMs = this.#unacked.at(ack - 1 - this.#oldest)?.queuedMs ?? -Infinity;
      if (sentMs > 0) this.#clockOffsetMs = Math.max(this.#clockOffsetMs, queuedMs - sentMs);
      this.#noteLag(now);
      this.#progressMs = now;
      this.#mayRetransmit = true;
      this.#dropWhile(() => this.#oldest < ack);
    }
    if (hasGap) this.#unpark(now);
    if (!hasGap || !this.#mayRetransmit) return;
    this.#mayRetransmit = false; // Each later batch reports the same gap.
    coverageMark('fragments-retransmitted');
    this.#unsent.unshift(this.#unacked.clear());
    this.#unackedBytes = 0;
  }

  #dropWhile(isDropped: (queued: Queued) => boolean): void {
    for (;;) {
      const queue = this.#unacked.length > 0 ? this.#unacked : this.#unsent;
      const first = queue.head;
      if (first === undefined || !isDropped(first)) return;
      queue.shift();
      this.#oldest++;
      this.#addBytes(-first.bytes);
      if (queue === this.#unacked) this.#unackedBytes -= first.bytes;
    }
  }

  #addBytes(bytes: number): void {
    this.queuedBytes += bytes;
    this.#totals.queuedBytes += bytes;
  }
}

export function withRemainingTime(
  message: CarriedMessage,
  deadlineMs: number,
  now: number,
): CarriedMessage {
  const remainingMs = Math.max(0, Math.floor(deadlineMs - now));
  const isCurrent = (message.remainingMs ?? 0) <= remainingMs + CLOCK_STEP_MS && remainingMs > 0;
  return isCurrent || message.remainingMs === undefined ? message : { ...message, remainingMs };
}

/** Unacknowledged bytes. With a round trip of 1 ms they fill a link of 10 Gbit/s. */
export const WINDOW_BYTES = 2 ** 20;
/** Memory of a queued message besides its encoded size. It also limits their number. */
export const OVERHEAD_BYTES = 64;
/** Times on the wire are rounded to whole milliseconds. */
const CLOCK_STEP_MS = 1;
/** Above the usual jitter, and far below the default timeouts of queries and messages. */
const LATE_MS = 100;
/** Limits the clock probes on a link that really is slow. */
const PROBE_INTERVAL_MS = 2000;
/** After a longer silence, the member is no longer taken for a busy one. */
const LAG_MEMORY_MS = 3000;

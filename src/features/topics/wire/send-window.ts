/**
 * Send and receive windows of a link: numbered packets with acknowledgements and congestion
 * control.
 *
 * A packet is never sent twice. The content of a lost packet goes into a new one with a new number,
 * so an acknowledgement identifies the copy that arrived (as in QUIC, RFC 9002). A packet is lost
 * if three later ones arrived and a round trip is over, or after a timeout. The window grows with
 * each acknowledged packet and shrinks after a loss (Jacobson 1988, with the factor 0.7 of CUBIC,
 * RFC 9438).
 */
import { ROUNDING_MS, BoundedMap } from '../../../core/index.ts';

/** Acknowledgement of all packets received so far. */
export interface PacketAck {
  /** The highest received number, or 0. */
  readonly last: number;
  /** Bitmap: bit i is set if packet `last − 1 − i` is missing. */
  readonly missing: number;
  /** Whole milliseconds between receipt of `last` and this acknowledgement, at most HELD_MS_MAX. */
  readonly heldMs: number;
}

export interface AckResult<T> {
  readonly arrived: readonly T[];
  readonly lost: readonly T[];
}

export class SendWindow<T> {
  readonly rtt = new RttEstimator();
  readonly #inFlight = new Map<number, SentPacket<T>>();
  #next: number;
  #window = INITIAL_WINDOW;
  #windowBeforeLoss = INITIAL_WINDOW;
  /** Send times of packets that were counted as lost. */
  readonly #recentlyLost = new BoundedMap<number, number>(RECENTLY_LOST_MAX);
  /** Below this size the window doubles in each round trip. */
  #slowStartThreshold = WINDOW_MAX;
  /** The window has already shrunk for losses before this packet. */
  #recoveryEnd = 0;
  /** Timeouts since the last acknowledgement. */
  #timeouts = 0;
  /** Time of the last acknowledgement, or of the first packet sent after an idle time. */
  lastAckMs: number;

  /** @param first number of the first packet: higher than those of earlier links to this peer */
  constructor(first: number, now: number) {
    this.#next = first;
    this.lastAckMs = now;
  }

  get next(): number {
    return this.#next;
  }

  /** Number of packets that are neither acknowledged nor lost. */
  get inFlight(): number {
    return this.#inFlight.size;
  }

  get hasRoom(): boolean {
    return this.#inFlight.size < this.#window;
  }

  /** Time without an acknowledgement while packets are in flight. */
  silentMs(now: number): number {
    return this.#inFlight.size === 0 ? 0 : now - this.lastAckMs;
  }

  /** Records a sent packet. Returns its number. */
  addSent(now: number, content: T): number {
    if (this.#inFlight.size === 0) this.lastAckMs = now;
    this.#inFlight.set(this.#next, { content, sentMs: now });
    return this.#next++;
  }

  /** Time at which the oldest packet in flight counts as lost, or Infinity. */
  get timeoutAtMs(): number {
    for (const { sentMs } of this.#inFlight.values()) return sentMs + this.#timeoutMs;
    return Infinity;
  }

  /** Returns the content of packets that timed out. */
  takeTimedOut(now: number): T[] {
    if (now < this.timeoutAtMs - ROUNDING_MS) return [];
    const latest = now - this.#timeoutMs + ROUNDING_MS;
    this.#timeouts++;
    const lost: T[] = [];
    for (const [number, { content, sentMs }] of this.#inFlight) {
      if (sentMs > latest) break;
      this.#markLost(number, sentMs);
      lost.push(content);
    }
    return lost;
  }

  handleAck(now: number, { last, missing, heldMs }: PacketAck): AckResult<T> {
    const arrived: T[] = [];
    const lost: T[] = [];
    if (last >= this.#next) return { arrived, lost }; // Invalid: it was never sent.
    const sentMs = this.#inFlight.get(last)?.sentMs ?? this.#recentlyLost.get(last);
    // After an idle time an acknowledgement is repeated. It is no sample of the round trip.
    const isSample = sentMs !== undefined && heldMs < HELD_MS_MAX;
    if (isSample) this.rtt.addSample(now - sentMs - heldMs);
    if (this.#recentlyLost.delete(last)) this.#undoFalseLoss(now);
    const { smoothedMs = TIMEOUT_MS_MAX } = this.rtt;
    for (const [number, { content, sentMs: atMs }] of this.#inFlight) {
      if (number > last) break;
      const place = last - 1 - number;
      const isMissing = place >= BITS || (place >= 0 && ((missing >>> place) & 1) === 1);
      if (!isMissing) {
        this.#inFlight.delete(number);
        arrived.push(content);
      } else if (last - number >= PACKET_THRESHOLD && now - atMs >= smoothedMs * TIME_THRESHOLD) {
        this.#markLost(number, atMs);
        lost.push(content);
      }
    }
    if (arrived.length > 0) {
      this.lastAckMs = now;
      this.#timeouts = 0;
    }
    this.#growWindow(arrived.length);
    return { arrived, lost };
  }

  get #timeoutMs(): number {
    const backoff = Math.max(0, this.#timeouts - TIMEOUTS_BEFORE_BACKOFF);
    const timeoutMs = (this.rtt.timeoutMs + ACK_DELAY_MS) * (1 << Math.min(backoff, 8));
    return Math.min(TIMEOUT_MS_MAX, timeoutMs);
  }

  #growWindow(packets: number): void {
    const growth = this.#window < this.#slowStartThreshold ? packets : packets / this.#window;
    this.#window = Math.min(WINDOW_MAX, this.#window + growth);
  }

  #markLost(number: number, sentMs: number): void {
    this.#inFlight.delete(number);
    this.#recentlyLost.set(number, sentMs);
    this.#shrinkWindow(number);
  }

  /**
   * A packet counted as lost has arrived, so the link is slower than estimated. Restores the window
   * (Eifel, RFC 3522).
   */
  #undoFalseLoss(now: number): void {
    this.lastAckMs = now;
    this.#timeouts = 0;
    this.#window = Math.max(this.#window, this.#windowBeforeLoss);
    this.#slowStartThreshold = Math.max(this.#slowStartThreshold, this.#window);
  }

  /** Shrinks once for all packets that were in flight together. */
  #shrinkWindow(number: number): void {
    if (number < this.#recoveryEnd) return;
    this.#recoveryEnd = this.#next;
    this.#windowBeforeLoss = this.#window;
    this.#window = Math.max(WINDOW_MIN, this.#window * LOSS_FACTOR);
    this.#slowStartThreshold = this.#window;
  }
}

/** Received packets of a link. */
export class ReceiveWindow {
  #last = 0;
  #missing = 0;

  get last(): number {
    return this.#last;
  }

  get missing(): number {
    return this.#missing;
  }

  /**
   * Acknowledges all packets so far. Undefined before the first one.
   *
   * @param heldMs time since the last packet arrived
   */
  ack(heldMs: number): PacketAck | undefined {
    if (this.#last === 0) return undefined;
    const wholeMs = Math.min(HELD_MS_MAX, Math.max(0, Math.round(heldMs)));
    return { last: this.#last, missing: this.#missing, heldMs: wholeMs };
  }

  /** Returns false for a duplicate, or if the packet is too old to know. */
  record(number: number): boolean {
    const ahead = number - this.#last;
    if (ahead > 0) {
      const skipped = ahead - 1;
      const older = ahead >= BITS ? 0 : this.#missing << ahead;
      const fresh = skipped >= BITS ? ALL : ~(ALL << skipped);
      this.#missing = (older | fresh) >>> 0;
      this.#last = number;
      return true;
    }
    const place = -ahead - 1;
    if (place < 0 || place >= BITS || ((this.#missing >>> place) & 1) === 0) return false;
    this.#missing = (this.#missing & ~(1 << place)) >>> 0;
    return true;
  }
}

interface SentPacket<T> {
  readonly content: T;
  readonly sentMs: number;
}

/** Maximum delay of an acknowledgement, so that it can cover several packets. */
export const ACK_DELAY_MS = 5;

const BITS = 32;
const ALL = -1;
/** RFC 9002, 6.1: tolerated reordering, in packets and in round trips. */
const PACKET_THRESHOLD = 3;
const TIME_THRESHOLD = 9 / 8;
/** RFC 6928 has 10. */
const INITIAL_WINDOW = 16;
/** On a link with 10 % loss, a smaller window would mostly be closed. */
const WINDOW_MIN = 8;
/** About 90 kB: less than half of the default receive buffer of a Linux socket. */
const WINDOW_MAX = 64;
const LOSS_FACTOR = 0.7;
/** One byte on the wire. */
export const HELD_MS_MAX = 255;
const RECENTLY_LOST_MAX = 2 * WINDOW_MAX;
/** The first timeouts are equal, because random loss does not call for longer waits. */
const TIMEOUTS_BEFORE_BACKOFF = 3;
export const TIMEOUT_MS_MAX = 2000;

/**
 * Estimates the round trip time and the retransmission timeout of a link (RFC 6298). The minimum
 * timeout is shorter than there, because links acknowledge within a few milliseconds.
 */
class RttEstimator {
  /** Undefined before the first sample. */
  smoothedMs: number | undefined;
  #variationMs = 0;

  addSample(sampleMs: number): void {
    const sample = Math.max(0, sampleMs);
    if (this.smoothedMs === undefined) {
      this.smoothedMs = sample;
      this.#variationMs = sample / 2;
      return;
    }
    const error = sample - this.smoothedMs;
    this.#variationMs += (Math.abs(error) - this.#variationMs) / 4;
    this.smoothedMs += error / 8;
  }

  /** Timeout without the variation, which is far too high on a link with few samples. */
  get shortTimeoutMs(): number {
    return (this.smoothedMs ?? INITIAL_TIMEOUT_MS) + VARIATION_MS_MIN;
  }

  get timeoutMs(): number {
    if (this.smoothedMs === undefined) return INITIAL_TIMEOUT_MS;
    return this.smoothedMs + Math.max(VARIATION_MS_MIN, 4 * this.#variationMs);
  }
}

/** Longer than most round trips. RFC 6298 has 1 s. */
const INITIAL_TIMEOUT_MS = 250;
/** Timers and schedulers are late by a few milliseconds. */
const VARIATION_MS_MIN = 10;

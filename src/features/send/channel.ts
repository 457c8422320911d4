/**
 * Carries fragments between two instances once and in order, across broken and parallel TCP
 * connections (go-back-N).
 *
 * A sender without acknowledgements asks for one, and retransmits only if the receiver reports a
 * gap. So a slow link carries no duplicates.
 */
import { coverageMark } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import type { DirectFragments, DirectHeader, Fragment } from './messages.ts';
import type { Pages } from '../../membership/wire/pages.ts';

/** A whole request or reply. */
export interface DirectPayload extends DirectHeader {
  readonly bytes: Uint8Array;
  readonly deadlineMs: number;
}

/** Totals of all channels of a node. */
export interface ChannelTotals {
  /** A new channel counts on from here, because its receiver may remember an earlier one. */
  fragments: number;
  queuedBytes: number;
}

interface QueuedFragment {
  readonly of: DirectPayload;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export class DirectChannel implements Pages<DirectFragments> {
  /** Size of the fragments that are not acknowledged. */
  queuedBytes = 0;
  readonly #totals: ChannelTotals;
  readonly #unsent = new Fifo<QueuedFragment>();
  readonly #unacked = new Fifo<QueuedFragment>();
  /** Number of the first queued fragment. */
  #oldest: number;
  #progressMs = 0;
  #mayRetransmit = true;
  #wantsAck = false;
  /** Number of the next fragment to receive. */
  #expected = 0;
  #ack: 'sent' | 'delayed' | 'due' | 'gap' = 'sent';

  constructor(totals: ChannelTotals) {
    this.#totals = totals;
    this.#oldest = totals.fragments;
  }

  /** Upper bound of the bytes that a payload adds to `queuedBytes`. */
  static queuedSize({ length }: Uint8Array): number {
    return length + HEADER_BYTES * (1 + Math.floor(length / FRAGMENT_BYTES));
  }

  /** True if there is nothing to send now. */
  get isDone(): boolean {
    const isAckDue = this.#ack === 'due' || this.#ack === 'gap';
    return this.#unsent.length === 0 && !this.#wantsAck && !isAckDue;
  }

  /** True if all fragments in both directions are acknowledged. */
  get isIdle(): boolean {
    return this.queuedBytes === 0 && this.#ack === 'sent';
  }

  enqueue(payload: DirectPayload, now: number): void {
    if (this.queuedBytes === 0) this.#progressMs = now;
    for (let offset = 0; offset === 0 || offset < payload.bytes.length; offset += FRAGMENT_BYTES) {
      const bytes = payload.bytes.subarray(offset, offset + FRAGMENT_BYTES);
      this.#unsent.push({ of: payload, offset, bytes });
      this.#totals.fragments++;
      this.#addBytes(HEADER_BYTES + bytes.length);
    }
  }

  next(now: number): DirectFragments {
    const fragments: Fragment[] = [];
    const message: DirectFragments = {
      type: 'direct-fragments',
      ack: this.#expected,
      hasGap: this.#ack === 'gap',
      wantsAck: this.#wantsAck,
      oldest: this.#oldest,
      seq: this.#oldest + this.#unacked.length,
      fragments,
    };
    this.#ack = 'sent';
    this.#wantsAck = false;
    let room = HEADER_BYTES + FRAGMENT_BYTES;
    for (let next = this.#unsent.head; next !== undefined; next = this.#unsent.head) {
      const { of, offset, bytes } = next;
      room -= HEADER_BYTES + bytes.length;
      if (room < 0) break;
      this.#unsent.shift();
      this.#unacked.push(next);
      const { id, kind, name } = of;
      const remainingMs = Math.max(0, Math.floor(of.deadlineMs - now));
      fragments.push({ id, kind, name, remainingMs, length: of.bytes.length, offset, bytes });
    }
    return message;
  }

  /** Returns the new fragments, if none before them is missing. */
  receive(message: DirectFragments, now: number): readonly Fragment[] {
    const { oldest, seq, fragments, wantsAck } = message;
    this.#applyAck(message, now);
    this.#expected = Math.max(this.#expected, oldest);
    if (fragments.length === 0 && !wantsAck) return [];
    if (seq > this.#expected) {
      this.#ack = 'gap';
      return [];
    }
    if (this.#ack === 'sent') this.#ack = 'delayed';
    if (seq < this.#expected) coverageMark('fragment-repeated');
    const added = fragments.slice(this.#expected - seq);
    this.#expected += added.length;
    return added;
  }

  /** Lets the next message leave without fragments. */
  forceAck(): void {
    if (this.#ack !== 'gap') this.#ack = 'due';
  }

  /** Drops expired fragments. Returns true if the receiver has made no progress for `retryMs`. */
  checkTimeouts(now: number, retryMs: number): boolean {
    if (this.#ack === 'delayed') this.#ack = 'due';
    this.#dropWhile(({ of }) => of.deadlineMs <= now);
    if (this.queuedBytes === 0 || now < this.#progressMs + retryMs) return false;
    this.#progressMs = now;
    this.#wantsAck = true;
    this.#mayRetransmit = true;
    return true;
  }

  clear(): void {
    this.#dropWhile(() => true);
  }

  #applyAck({ ack, hasGap }: DirectFragments, now: number): void {
    if (ack > this.#oldest) {
      this.#progressMs = now;
      this.#mayRetransmit = true;
      this.#dropWhile(() => this.#oldest < ack);
    }
    if (!hasGap || !this.#mayRetransmit) return;
    this.#mayRetransmit = false; // Each later message reports the same gap.
    coverageMark('fragments-retransmitted');
    this.#unsent.unshift(this.#unacked.clear());
  }

  #dropWhile(isDropped: (fragment: QueuedFragment) => boolean): void {
    for (const queue of [this.#unacked, this.#unsent]) {
      for (let first = queue.head; first !== undefined; first = queue.head) {
        if (!isDropped(first)) return;
        queue.shift();
        this.#oldest++;
        this.#addBytes(-HEADER_BYTES - first.bytes.length);
      }
    }
  }

  #addBytes(bytes: number): void {
    this.queuedBytes += bytes;
    this.#totals.queuedBytes += bytes;
  }
}

/** Upper bound for the fields of a fragment, on the wire and in memory. */
const HEADER_BYTES = 160;
/** One fragment fills a stream message of 64 KiB. */
const FRAGMENT_BYTES = 65_000;

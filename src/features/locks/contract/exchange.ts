/**
 * Carries items both ways, once and in order, in messages that may be lost, late or repeated.
 *
 * Each parcel starts with the oldest item that is not acknowledged. So a receiver never sees a gap,
 * and the parcels of one session can take packets, streams and relays in any mix.
 */
import { Fifo } from '../../../core/limits/fifo.ts';
import type { Parcel } from './messages.ts';

export class Exchange<Out, In> {
  /** True if the other side waits for an acknowledgement. */
  isAckDue = false;
  readonly #bytesOf: (item: Out) => number;
  readonly #unacked = new Fifo<Out>();
  /** Number of the oldest item that is not acknowledged, and of the next one that was not sent. */
  #first = 0;
  #sent = 0;
  #isAwaitingAck = false;
  #expected = 0;
  #urgentEnd = 0;

  /** @param bytesOf returns at least the encoded size of an item */
  constructor(bytesOf: (item: Out) => number) {
    this.#bytesOf = bytesOf;
  }

  /** Number of items that are not acknowledged. */
  get length(): number {
    return this.#unacked.length;
  }

  /** True if a parcel should leave. */
  get isDue(): boolean {
    return this.isAckDue || (!this.#isAwaitingAck && this.#sent < this.#first + this.length);
  }

  push(item: Out): void {
    this.#unacked.push(item);
  }

  /** Pushes an item that asks for a prompt acknowledgement. The result says if that has come. */
  pushUrgent(item: Out): () => boolean {
    this.push(item);
    const end = (this.#urgentEnd = this.#first + this.length);
    return () => this.#first >= end;
  }

  /** After a large parcel, further items wait for its acknowledgement, so that none is repeated. */
  pack(wantsAck = false): Parcel<Out> {
    const items: Out[] = [];
    for (let bytes = 0; items.length < this.length;) {
      const item = this.#unacked.at(items.length)!;
      bytes += this.#bytesOf(item);
      if (bytes > PARCEL_BYTES_MAX && items.length > 0) break;
      items.push(item);
    }
    this.#sent = this.#first + items.length;
    this.#isAwaitingAck = items.length >= REPEATED_ITEMS_MAX || items.length < this.length;
    this.isAckDue = false;
    wantsAck ||= this.#isAwaitingAck || this.#first < this.#urgentEnd;
    return { first: this.#first, ack: this.#expected, wantsAck, items };
  }

  /** Returns the new items, or undefined if the parcel belongs to another exchange. */
  unpack({ first, ack, wantsAck, items }: Parcel<In>): readonly In[] | undefined {
    if (first > this.#expected || ack > this.#first + this.length) return undefined;
    for (; this.#first < ack; this.#first++) this.#unacked.shift();
    if (this.#first >= this.#sent) this.#isAwaitingAck = false;
    this.isAckDue ||= wantsAck;
    const added = items.slice(this.#expected - first);
    this.#expected += added.length;
    return added;
  }
}

/** Leaves room in a relayed message for the signatures of two nodes. */
const PARCEL_BYTES_MAX = 48 * 1024;
/** Repeating so few items costs less than waiting for a round trip. */
const REPEATED_ITEMS_MAX = 8;

/** The messages to one member that wait until its channel has a way and room, in their order. */
import { Fifo } from '../../core/limits/fifo.ts';
import type { CarriedMessage, Channel, ChannelTotals } from './channel.ts';

/** What has become of a message that a feature has sent. */
export class Delivery {
  state: 'waiting' | 'admitted' | 'dropped' = 'waiting';
  #channel: Channel | undefined;
  #end = 0;

  /** True once the message is acknowledged, dropped, or parked as `channel.ts` describes. */
  get isPast(): boolean {
    return this.#channel?.isPast(this.#end) ?? this.state === 'dropped';
  }

  /** Drops the message, if it still waits. */
  cancel(): void {
    if (this.state === 'waiting') this.state = 'dropped';
  }

  /** The message is the last one in this channel now. */
  handleQueued(channel: Channel): void {
    this.state = 'admitted';
    this.#channel = channel;
    this.#end = channel.end;
  }
}

interface Waiting {
  readonly delivery: Delivery;
  readonly message: CarriedMessage;
  readonly bytes: number;
  readonly deadlineMs: number;
  /** End of its wait, at the deadline or earlier. */
  readonly untilMs: number;
}

export class WaitingMessages {
  readonly #queue = new Fifo<Waiting>();
  readonly #totals: ChannelTotals;
  #bytes = 0;

  constructor(totals: ChannelTotals) {
    this.#totals = totals;
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  get last(): Delivery | undefined {
    return this.#queue.at(this.#queue.length - 1)?.delivery;
  }

  /** Each member may take half of what is free, so that a silent one leaves room for the others. */
  add(waiting: Waiting): void {
    const bytes = waiting.bytes + MESSAGE_BYTES;
    if (this.#bytes + bytes > WAITING_BYTES_MAX - this.#totals.waitingBytes)
      return waiting.delivery.cancel();
    this.#queue.push(waiting);
    this.#addBytes(bytes);
  }

  /** Returns the first message that still waits, and drops those before it. */
  first(now: number): Waiting | undefined {
    for (; !this.isEmpty; this.shift()) {
      const head = this.#queue.head!;
      if (head.untilMs <= now) head.delivery.cancel();
      if (head.delivery.state === 'waiting') return head;
    }
    return undefined;
  }

  shift(): void {
    this.#addBytes(-this.#queue.shift()!.bytes - MESSAGE_BYTES);
  }

  clear(): void {
    this.first(Infinity);
  }

  #addBytes(bytes: number): void {
    this.#bytes += bytes;
    this.#totals.waitingBytes += bytes;
  }
}

/** Room for 100,000 small messages at once to each of several members. */
export const WAITING_BYTES_MAX = 256 * 2 ** 20;
/** Memory of a waiting message besides its encoded size. */
const MESSAGE_BYTES = 256;

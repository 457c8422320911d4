/**
 * The order and the flow control of one streamed result, at either end.
 *
 * As in TCP, the *position* of a payload is the size of all items before it, and the reply has the
 * position after the last one. The handler may be one window ahead of the position that the caller
 * has read, which the caller reports in a *credit*.
 *
 * `Outbox` treats items and credits like replies, so they survive a caller that is declared dead.
 * They may then arrive twice or out of order.
 */
import { countItems } from './items.ts';
import { DIRECT_BYTES_MAX, type DirectPayload } from './messages.ts';

export class StreamWindow {
  /** After the last item that was sent, or delivered in order. */
  position = 0;
  credit = 0;
  /** Payloads that have overtaken another one, by position. */
  readonly #early = new Map<number, DirectPayload>();
  #earlySize = 0;

  get hasRoom(): boolean {
    return this.position < this.credit + WINDOW_SIZE;
  }

  /** Takes an item or the reply. Returns those that are now in order. */
  accept(payload: DirectPayload): DirectPayload[] {
    const { bytes, kind, position = 0 } = payload;
    if (position < this.position || this.#early.has(position)) return [];
    // Only a faulty member gets here. Its call times out.
    if (kind === 'item' && position >= this.credit + WINDOW_SIZE) return [];
    if (position > this.position) {
      if (this.#earlySize > WINDOW_SIZE + 2 * DIRECT_BYTES_MAX) return [];
      this.#early.set(position, { ...payload, bytes: new Uint8Array(bytes) });
      this.#earlySize += sizeOf(bytes);
      return [];
    }
    const due = [payload];
    this.position += sizeOf(bytes);
    for (let next; this.#earlySize > 0 && (next = this.#early.get(this.position));) {
      this.#early.delete(this.position);
      this.#earlySize -= sizeOf(next.bytes);
      this.position += sizeOf(next.bytes);
      due.push(next);
    }
    return due;
  }
}

/** Includes the memory that even an empty item takes, so a window holds under 900 items. */
export function sizeOf(items: Uint8Array): number {
  return items.length + 300 * countItems(items);
}

/** Bounds the memory of a stalled stream, and allows 8,000 tokens a second across an ocean. */
const WINDOW_SIZE = 256 * 1024;
/** The caller sends a credit after it has read this much, so that the handler needn't stop. */
export const CREDIT_SIZE = WINDOW_SIZE / 2;

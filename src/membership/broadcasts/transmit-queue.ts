/**
 * Queue of items to piggyback on packets, each sent a limited number of times (SWIM, Das et al.
 * 2002; memberlist's TransmitLimitedQueue).
 *
 * Items that were sent least often go first, and among these the oldest. A newer item with the same
 * key replaces the older one and starts again at zero.
 */
import { coverageMark } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';

export class TransmitQueue<T, K = number> {
  /** Most queues are empty, and then nothing reads the map, which saves two cache misses. */
  #size = 0;
  #bytes = 0;
  readonly #items = new Map<K, TransmitItem<T, K>>();
  /** Items by number of transmissions. Undefined while all items fit a packet. */
  #bySent: Fifo<TransmitItem<T, K>>[] | undefined;
  /** Number of deleted items that are still in `#bySent`. */
  #stale = 0;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  has(key: K): boolean {
    return this.#size > 0 && this.#items.has(key);
  }

  /** Queues an item. Replaces the one with the same key. */
  push(key: K, content: T, bytes: number): void {
    this.delete(key);
    const item: TransmitItem<T, K> = { key, content, bytes, sent: 0, stale: false };
    this.#items.set(key, item);
    this.#size++;
    this.#bytes += bytes;
    if (this.#bySent !== undefined) level(this.#bySent, 0).push(item);
  }

  delete(key: K): void {
    const item = this.#size > 0 ? this.#items.get(key) : undefined;
    if (item === undefined) return;
    this.#drop(item);
    this.#stale++;
    if (this.#stale > this.#size + STALE_MAX) this.#bySent = undefined; // Sort again.
  }

  clear(): void {
    this.#items.clear();
    this.#size = 0;
    this.#bytes = 0;
    this.#bySent = undefined;
  }

  /** Returns `bytes`, or the size of the next item if it is larger and would never be taken. */
  roomFor(bytes: number): number {
    if (this.#bytes <= bytes) return bytes;
    for (const fifo of (this.#bySent ??= this.#sort())) {
      for (; fifo.head?.stale === true; this.#stale--) fifo.shift();
      if (fifo.head !== undefined) return Math.max(bytes, fifo.head.bytes);
    }
    return bytes;
  }

  /**
   * Returns items that fit `bytesMax`, and counts each as sent `times` more.
   *
   * @param limit transmissions after which an item is removed
   */
  take(bytesMax: number, times: number, limit: number): readonly T[] {
    if (this.#size === 0) return NONE;
    const fitsAll = this.#bytes <= bytesMax;
    if (fitsAll) this.#bySent = undefined;
    else coverageMark('packet-full');
    const taken: T[] = [];
    for (const item of fitsAll ? this.#items.values() : this.#takeFitting(bytesMax)) {
      taken.push(item.content);
      item.sent += times;
      if (item.sent >= limit) this.#drop(item);
      else if (this.#bySent !== undefined) level(this.#bySent, item.sent).push(item);
    }
    return taken;
  }

  #takeFitting(bytesMax: number): TransmitItem<T, K>[] {
    const bySent = (this.#bySent ??= this.#sort());
    const taken: TransmitItem<T, K>[] = [];
    const misfits: TransmitItem<T, K>[] = [];
    let left = bytesMax;
    let tries = MISFITS_MAX;
    for (const fifo of bySent) {
      for (let i = fifo.length; i > 0 && tries > 0; i--) {
        const item = fifo.shift()!;
        if (item.stale) {
          this.#stale--;
        } else if (item.bytes > left) {
          misfits.push(item);
          tries--;
        } else {
          left -= item.bytes;
          taken.push(item);
        }
      }
      // Items that did not fit stay first, so that a later packet has room for them.
      fifo.unshift(misfits.splice(0));
    }
    return taken;
  }

  #sort(): Fifo<TransmitItem<T, K>>[] {
    const bySent: Fifo<TransmitItem<T, K>>[] = [];
    for (const item of this.#items.values()) level(bySent, item.sent).push(item);
    this.#stale = 0;
    return bySent;
  }

  #drop(item: TransmitItem<T, K>): void {
    item.stale = true;
    this.#items.delete(item.key);
    this.#size--;
    this.#bytes -= item.bytes;
  }
}

interface TransmitItem<T, K> {
  readonly key: K;
  readonly content: T;
  readonly bytes: number;
  /** Number of transmissions. */
  sent: number;
  stale: boolean;
}

function level<T>(bySent: Fifo<T>[], sent: number): Fifo<T> {
  while (bySent.length <= sent) bySent.push(new Fifo());
  return bySent[sent] as Fifo<T>;
}

const NONE: readonly never[] = [];
/** After this number of items that do not fit, the packet counts as full. */
const MISFITS_MAX = 4;
/** Deleted items in `#bySent` above the number of queued ones. */
const STALE_MAX = 64;

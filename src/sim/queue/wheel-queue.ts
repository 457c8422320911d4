import type { EventPool, EventQueue } from './event-pool.ts';
import { HeapQueue } from './heap-queue.ts';

/** One tick is 1/16 ms, so that buckets stay short with a million nodes. */
const TICKS_PER_MS = 16;
const LEVELS = 4;
const BUCKETS = 256;
/** Number of 32-bit words in the occupancy map of a level. */
const WORDS = BUCKETS / 32;
/** Number of ticks that the four levels span: 74 hours. */
const EPOCH = BUCKETS ** 4;

/**
 * A hierarchical timing wheel (Varghese and Lauck 1987, scheme 7) that keeps exact order.
 *
 * The level of a tick is the highest byte in which it differs from the current tick, so an event
 * moves down at most three times. Deviation from the paper: the wheel only groups events by tick.
 * The events of the current tick go through a small heap, which orders them by time and sequence
 * number. Occupancy maps skip empty buckets at once. Events beyond the span wait in a list until
 * the wheel is empty.
 */
export class WheelQueue implements EventQueue {
  readonly #pool: EventPool;
  /** Events at or before the current tick. */
  readonly #due: HeapQueue;
  readonly #heads = new Int32Array(LEVELS * BUCKETS).fill(-1);
  readonly #occupied = new Int32Array(LEVELS * WORDS);
  /** First tick of the current span; a multiple of the span. */
  #epochTick = 0;
  /** Ticks since `#epochTick`, as 32 bits. */
  #current = 0;
  #overflow = -1;
  #size = 0;

  constructor(pool: EventPool) {
    this.#pool = pool;
    this.#due = new HeapQueue(pool);
  }

  get size(): number {
    return this.#size;
  }

  push(slot: number): void {
    this.#size++;
    this.#place(slot);
  }

  peek(): number {
    if (this.#size === 0) return -1;
    while (this.#due.size === 0) this.#advance();
    return this.#due.peek();
  }

  pop(): number {
    if (this.#size === 0) return -1;
    while (this.#due.size === 0) this.#advance();
    this.#size--;
    return this.#due.pop();
  }

  #place(slot: number): void {
    const pool = this.#pool;
    const tick = Math.floor(pool.atMs(slot) * TICKS_PER_MS) - this.#epochTick;
    if (tick <= this.#current >>> 0) {
      this.#due.push(slot);
    } else if (tick >= EPOCH) {
      pool.setNext(slot, this.#overflow);
      this.#overflow = slot;
    } else {
      const level = (31 - Math.clz32(tick ^ this.#current)) >> 3;
      const index = (tick >>> (level * 8)) & 255;
      const bucket = level * BUCKETS + index;
      pool.setNext(slot, this.#heads[bucket]!);
      this.#heads[bucket] = slot;
      this.#occupied[bucket >> 5]! |= 1 << (index & 31);
    }
  }

  /** Moves to the next occupied bucket and distributes its events. */
  #advance(): void {
    for (let level = 0; level < LEVELS; level++) {
      const shift = level * 8;
      const index = this.#occupiedAfter(level, (this.#current >>> shift) & 255);
      if (index < 0) continue;
      const bucket = level * BUCKETS + index;
      const slots = this.#heads[bucket]!;
      this.#heads[bucket] = -1;
      this.#occupied[bucket >> 5]! &= ~(1 << (index & 31));
      const above = level === LEVELS - 1 ? 0 : (this.#current >>> (shift + 8)) << (shift + 8);
      this.#current = above | (index << shift);
      this.#distribute(slots);
      return;
    }
    this.#nextEpoch();
  }

  /** The first occupied bucket of a level after `index`, or −1. */
  #occupiedAfter(level: number, index: number): number {
    if (index === BUCKETS - 1) return -1;
    const start = index + 1;
    const end = (level + 1) * WORDS;
    let word = level * WORDS + (start >> 5);
    let found = this.#occupied[word]! & (-1 << (start & 31));
    while (found === 0) {
      if (++word === end) return -1;
      found = this.#occupied[word]!;
    }
    return ((word - level * WORDS) << 5) + 31 - Math.clz32(found & -found);
  }

  #nextEpoch(): void {
    const pool = this.#pool;
    let first = Infinity;
    for (let slot = this.#overflow; slot >= 0; slot = pool.next(slot)) {
      first = Math.min(first, pool.atMs(slot));
    }
    this.#epochTick = Math.floor((first * TICKS_PER_MS) / EPOCH) * EPOCH;
    this.#current = 0;
    const slots = this.#overflow;
    this.#overflow = -1;
    this.#distribute(slots);
  }

  #distribute(slots: number): void {
    const pool = this.#pool;
    let slot = slots;
    while (slot >= 0) {
      const next = pool.next(slot);
      this.#place(slot);
      slot = next;
    }
  }
}

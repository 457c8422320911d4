import type { EventPool, EventQueue } from './event-pool.ts';

/**
 * A 4-ary heap of event slots. It has half the depth of a binary heap, and the four children of a
 * node share a cache line (LaMarca and Ladner 1996).
 */
export class HeapQueue implements EventQueue {
  readonly #pool: EventPool;
  #slots = new Int32Array(64);
  #size = 0;

  constructor(pool: EventPool) {
    this.#pool = pool;
  }

  get size(): number {
    return this.#size;
  }

  push(slot: number): void {
    if (this.#size === this.#slots.length) {
      const wider = new Int32Array(this.#size * 2);
      wider.set(this.#slots);
      this.#slots = wider;
    }
    const slots = this.#slots;
    const pool = this.#pool;
    let at = this.#size++;
    while (at > 0) {
      const parent = (at - 1) >> 2;
      const other = slots[parent]!;
      if (!pool.isBefore(slot, other)) break;
      slots[at] = other;
      at = parent;
    }
    slots[at] = slot;
  }

  peek(): number {
    return this.#size === 0 ? -1 : this.#slots[0]!;
  }

  pop(): number {
    if (this.#size === 0) return -1;
    const slots = this.#slots;
    const first = slots[0]!;
    const size = --this.#size;
    if (size > 0) this.#siftDown(slots[size]!, size);
    return first;
  }

  /** Puts `slot` at the top and moves it down. */
  #siftDown(slot: number, size: number): void {
    const slots = this.#slots;
    const pool = this.#pool;
    let at = 0;
    for (;;) {
      const child = at * 4 + 1;
      if (child >= size) break;
      let best = child;
      const end = child + 4 < size ? child + 4 : size;
      for (let other = child + 1; other < end; other++) {
        if (pool.isBefore(slots[other]!, slots[best]!)) best = other;
      }
      if (!pool.isBefore(slots[best]!, slot)) break;
      slots[at] = slots[best]!;
      at = best;
    }
    slots[at] = slot;
  }
}

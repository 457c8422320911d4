/**
 * Pending events as records of 48 bytes in one buffer. Freed slots are reused.
 *
 * An event costs no allocation: a slot is a small integer, and only the referenced message is an
 * object. The fields of a record lie together, because large runs wait for memory: with random
 * phases, every event of a million nodes touches lines that no cache holds.
 */

/** A record has 6 doubles. The last two of them are used as 32-bit words. */
const DOUBLES = 6;
const WORDS = 2 * DOUBLES;
const AT_MS = 0;
const SEQUENCE = 1;
const X = 2;
const Y = 3;
const KIND = 8;
const NODE = 9;
const INSTANCE = 10;
const NEXT = 11;

/** Leaves room for a million places between two sequence numbers, without rounding. */
const PLACE_STEP = 1 / 2 ** 20;

export class EventPool {
  #doubles: Float64Array;
  #words: Int32Array;
  readonly #references: unknown[] = [];
  #free = -1;
  #used = 0;
  #sequence = 0;

  constructor(capacity = 1024) {
    this.#doubles = new Float64Array(capacity * DOUBLES);
    this.#words = new Int32Array(this.#doubles.buffer);
  }

  /**
   * Allocates a slot for an event. Events of equal time run in the order of allocation. `node` and
   * `instance` are below 2^31. The kind decides what `x`, `y` and `reference` mean.
   */
  allocate(
    atMs: number,
    kind: number,
    node: number,
    instance: number,
    x: number,
    y: number,
    reference: unknown,
  ): number {
    let slot = this.#free;
    if (slot >= 0) {
      this.#free = this.#words[slot * WORDS + NEXT]!;
    } else {
      slot = this.#used++;
      if (slot * DOUBLES === this.#doubles.length) this.#grow();
      this.#references.push(undefined);
    }
    const doubles = this.#doubles;
    const words = this.#words;
    const first = slot * DOUBLES;
    const word = slot * WORDS;
    doubles[first + AT_MS] = atMs;
    doubles[first + SEQUENCE] = this.#sequence++;
    doubles[first + X] = x;
    doubles[first + Y] = y;
    words[word + KIND] = kind;
    words[word + NODE] = node;
    words[word + INSTANCE] = instance;
    if (reference !== undefined) this.#references[slot] = reference;
    return slot;
  }

  /**
   * Returns a function that gives places in the order of events: after all events allocated so far,
   * and before all later ones.
   */
  reservePlaces(): () => number {
    let place = this.#sequence - 1;
    return () => (place += PLACE_STEP);
  }

  /** Changes the order of an event among those of the same time, before it is queued. */
  setPlace(slot: number, place: number): void {
    this.#doubles[slot * DOUBLES + SEQUENCE] = place;
  }

  /** Frees a slot after its fields were read. */
  release(slot: number): void {
    if (this.#references[slot] !== undefined) this.#references[slot] = undefined;
    this.#words[slot * WORDS + NEXT] = this.#free;
    this.#free = slot;
  }

  atMs(slot: number): number {
    return this.#doubles[slot * DOUBLES + AT_MS]!;
  }

  kind(slot: number): number {
    return this.#words[slot * WORDS + KIND]!;
  }

  node(slot: number): number {
    return this.#words[slot * WORDS + NODE]!;
  }

  instance(slot: number): number {
    return this.#words[slot * WORDS + INSTANCE]!;
  }

  x(slot: number): number {
    return this.#doubles[slot * DOUBLES + X]!;
  }

  y(slot: number): number {
    return this.#doubles[slot * DOUBLES + Y]!;
  }

  reference(slot: number): unknown {
    return this.#references[slot];
  }

  /** The next slot in a list of a queue. */
  next(slot: number): number {
    return this.#words[slot * WORDS + NEXT]!;
  }

  setNext(slot: number, next: number): void {
    this.#words[slot * WORDS + NEXT] = next;
  }

  /** True if the event in slot `a` comes before the one in slot `b`. */
  isBefore(a: number, b: number): boolean {
    const doubles = this.#doubles;
    const first = doubles[a * DOUBLES + AT_MS]!;
    const second = doubles[b * DOUBLES + AT_MS]!;
    if (first !== second) return first < second;
    return doubles[a * DOUBLES + SEQUENCE]! < doubles[b * DOUBLES + SEQUENCE]!;
  }

  /** Calls `visit` for each pending event of a kind. */
  forEachPending(kind: number, visit: (node: number, instance: number) => void): void {
    const isFree = new Uint8Array(this.#used);
    for (let slot = this.#free; slot >= 0; slot = this.next(slot)) isFree[slot] = 1;
    for (let slot = 0; slot < this.#used; slot++) {
      if (isFree[slot] === 0 && this.kind(slot) === kind)
        visit(this.node(slot), this.instance(slot));
    }
  }

  #grow(): void {
    const wider = new Float64Array(this.#doubles.length * 2);
    wider.set(this.#doubles);
    this.#doubles = wider;
    this.#words = new Int32Array(wider.buffer);
  }
}

/**
 * Queue of slots of an {@link EventPool}, ordered by time and then by sequence number.
 *
 * Both implementations give the same order: the timing wheel is fast, the heap is the reference.
 */
export interface EventQueue {
  readonly size: number;
  /** Adds a slot. Its time is not before that of any slot popped so far. */
  push(slot: number): void;
  /** Returns the first slot, or −1 if the queue is empty. */
  peek(): number;
  /** Removes and returns the first slot, or −1 if the queue is empty. */
  pop(): number;
}

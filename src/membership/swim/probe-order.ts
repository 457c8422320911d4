import { mix32, type Random } from '../../core/index.ts';

/**
 * Order in which members are probed: SWIM's round-robin over a random permutation. So each member
 * is probed again after at most two passes.
 *
 * The permutation is computed, not stored: a Feistel network encrypts the slots 0 … capacity − 1
 * over the next power of four, repeatedly until the result is below the capacity. Each pass draws
 * new keys, one for each round. With correlated round keys some members are always probed late,
 * which increased the detection time by 15 % in a prototype.
 */
export class ProbeOrder {
  // Fields, because in a large simulation an array costs two cache misses for each probe.
  #key1 = 0;
  #key2 = 0;
  #key3 = 0;
  #key4 = 0;
  #key5 = 0;
  #key6 = 0;
  #capacity = 0;
  #candidates: readonly number[] | undefined;
  #halfBits = 1;
  #position = 0;
  #passes = 0;

  /** Number of passes started. */
  get passes(): number {
    return this.#passes;
  }

  /**
   * Returns the next slot that `accepts` accepts, or −1 if a whole pass finds none.
   *
   * @param capacity number of slots. A change takes effect with the next pass.
   * @param accepts undefined if it would accept none, which saves trying each
   * @param candidates limits the next pass to these slots
   */
  next(
    capacity: number,
    random: Random,
    accepts: ((slot: number) => boolean) | undefined,
    candidates?: readonly number[],
  ): number {
    for (let passes = 0; passes < 3; passes++) {
      if (accepts === undefined) this.#position = this.#capacity;
      while (this.#position < this.#capacity) {
        const index = this.#slotAt(this.#position++);
        const slot = this.#candidates?.[index] ?? index;
        if (accepts?.(slot) === true) return slot;
      }
      this.#candidates = candidates;
      this.#startPass(candidates?.length ?? capacity, random);
    }
    return -1;
  }

  #startPass(capacity: number, random: Random): void {
    this.#key1 = random.u32() | 0;
    this.#key2 = random.u32() | 0;
    this.#key3 = random.u32() | 0;
    this.#key4 = random.u32() | 0;
    this.#key5 = random.u32() | 0;
    this.#key6 = random.u32() | 0;
    this.#passes++;
    this.#capacity = capacity;
    this.#position = 0;
    this.#halfBits = 1;
    while (1 << (2 * this.#halfBits) < capacity) this.#halfBits++;
  }

  #slotAt(position: number): number {
    let slot = position;
    do slot = this.#encrypt(slot);
    while (slot >= this.#capacity);
    return slot;
  }

  #encrypt(block: number): number {
    const bits = this.#halfBits;
    const mask = (1 << bits) - 1;
    let left = block >>> bits;
    let right = block & mask;
    left ^= mix32(right ^ this.#key1) & mask;
    right ^= mix32(left ^ this.#key2) & mask;
    left ^= mix32(right ^ this.#key3) & mask;
    right ^= mix32(left ^ this.#key4) & mask;
    left ^= mix32(right ^ this.#key5) & mask;
    right ^= mix32(left ^ this.#key6) & mask;
    return ((left << bits) | right) >>> 0;
  }
}

/** Set of chunks of one value, as a bitmap that is also sent to other members. */
export class ChunkSet {
  /** Number of chunks of the value. */
  readonly count: number;
  #bits: Uint8Array | undefined;
  #size = 0;

  constructor(count: number) {
    this.count = count;
  }

  static full(count: number): ChunkSet {
    const set = new ChunkSet(count);
    for (let i = 0; i < count; i++) set.add(i);
    return set;
  }

  /** Creates a set from {@link bits}. */
  static fromBits(count: number, bits: Uint8Array): ChunkSet {
    const set = new ChunkSet(count);
    for (let i = 0; i < count; i++) if (isSet(bits, i)) set.add(i);
    return set;
  }

  static byteCount(count: number): number {
    return Math.ceil(count / 8);
  }

  /** Number of chunks in the set. */
  get size(): number {
    return this.#size;
  }

  get isFull(): boolean {
    return this.#size === this.count;
  }

  isSubsetOf(other: ChunkSet): boolean {
    for (let i = 0; i < this.count; i++) if (this.has(i) && !other.has(i)) return false;
    return true;
  }

  has(index: number): boolean {
    return this.#bits !== undefined && isSet(this.#bits, index);
  }

  add(index: number): void {
    if (index >= this.count || this.has(index)) return;
    this.#bits ??= new Uint8Array(ChunkSet.byteCount(this.count));
    this.#bits[index >> 3]! |= 1 << (index & 7);
    this.#size++;
  }

  /** Copy of the bitmap; no bytes for an empty set. */
  get bits(): Uint8Array {
    return this.#bits?.slice() ?? new Uint8Array(0);
  }
}

function isSet(bits: Uint8Array, index: number): boolean {
  return ((bits[index >> 3] ?? 0) & (1 << (index & 7))) !== 0;
}

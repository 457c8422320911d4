/**
 * A square matrix of bits with fast unions of rows.
 *
 * For most of a gossip run, a row is either nearly empty or nearly full. Rows are therefore divided
 * into blocks, and a union skips blocks that are empty in the source or full in the target.
 */
export class BitMatrix {
  readonly #words: Int32Array;
  readonly #wordsPerRow: number;
  /** These two summaries have one bit per block. */
  readonly #occupied: Int32Array;
  readonly #full: Int32Array;
  readonly #summariesPerRow: number;
  readonly #counts: Int32Array;
  readonly #columns: Int32Array;

  constructor(size: number) {
    const blocks = Math.ceil(size / BLOCK_BITS);
    this.#wordsPerRow = blocks * BLOCK_WORDS;
    this.#summariesPerRow = Math.ceil(blocks / 32);
    this.#words = new Int32Array(size * this.#wordsPerRow);
    this.#occupied = new Int32Array(size * this.#summariesPerRow);
    this.#full = new Int32Array(size * this.#summariesPerRow);
    this.#counts = new Int32Array(size);
    this.#columns = new Int32Array(size);
  }

  /** Number of bits set in a row. */
  count(row: number): number {
    return this.#counts[row]!;
  }

  has(row: number, column: number): boolean {
    return (this.#words[row * this.#wordsPerRow + (column >> 5)]! & (1 << (column & 31))) !== 0;
  }

  add(row: number, column: number): void {
    if (this.has(row, column)) return;
    const block = Math.floor(column / BLOCK_BITS);
    this.#words[row * this.#wordsPerRow + (column >> 5)]! |= 1 << (column & 31);
    this.#occupied[row * this.#summariesPerRow + (block >> 5)]! |= 1 << (block & 31);
    this.#counts[row]!++;
  }

  /** Adds all bits from a row of `source`, which must have the same size. */
  addRow(row: number, source: BitMatrix, sourceRow: number): void {
    const words = this.#words;
    const sourceWords = source.#words;
    const summaries = this.#summariesPerRow;
    const start = row * this.#wordsPerRow;
    const offset = (sourceRow - row) * this.#wordsPerRow;
    let added = 0;
    for (let i = 0; i < summaries; i++) {
      let full = this.#full[row * summaries + i]!;
      let blocks = source.#occupied[sourceRow * summaries + i]! & ~full;
      this.#occupied[row * summaries + i]! |= blocks;
      for (; blocks !== 0; blocks &= blocks - 1) {
        const block = lowestBit(blocks);
        const to = start + (32 * i + block) * BLOCK_WORDS;
        const from = to + offset;
        const a = sourceWords[from]! & ~words[to]!;
        const b = sourceWords[from + 1]! & ~words[to + 1]!;
        const c = sourceWords[from + 2]! & ~words[to + 2]!;
        const d = sourceWords[from + 3]! & ~words[to + 3]!;
        added += bitCount(a, b, c, d);
        const common =
          (words[to]! |= a) & (words[to + 1]! |= b) & (words[to + 2]! |= c) & (words[to + 3]! |= d);
        if (common === -1) full |= 1 << block;
      }
      this.#full[row * summaries + i] = full;
    }
    this.#counts[row]! += added;
  }

  /** Lists the columns set in a row, except the diagonal. The next call overwrites the result. */
  othersIn(row: number): Int32Array {
    const columns = this.#columns;
    const start = row * this.#wordsPerRow;
    let count = 0;
    for (let i = 0; i < this.#summariesPerRow; i++) {
      let blocks = this.#occupied[row * this.#summariesPerRow + i]!;
      for (; blocks !== 0; blocks &= blocks - 1) {
        const first = (32 * i + lowestBit(blocks)) * BLOCK_WORDS;
        for (let word = first; word < first + BLOCK_WORDS; word++) {
          for (let bits = this.#words[start + word]!; bits !== 0;) {
            const bit = 31 - Math.clz32(bits);
            bits ^= 1 << bit;
            if (32 * word + bit !== row) columns[count++] = 32 * word + bit;
          }
        }
      }
    }
    return columns.subarray(0, count);
  }

  copyFrom(source: BitMatrix): void {
    this.#words.set(source.#words);
    this.#occupied.set(source.#occupied);
    this.#full.set(source.#full);
    this.#counts.set(source.#counts);
  }
}

function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}

/** Counts the bits of a block by adding ever wider fields in parallel. */
function bitCount(a: number, b: number, c: number, d: number): number {
  return Math.imul(bitsPerByte(a, b) + bitsPerByte(c, d), 0x01010101) >>> 24;
}

function bitsPerByte(a: number, b: number): number {
  const nibbles = (bitsPerNibble(a) + bitsPerNibble(b)) | 0;
  return (nibbles & 0x0f0f0f0f) + ((nibbles >>> 4) & 0x0f0f0f0f);
}

function bitsPerNibble(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x55555555)) | 0;
  return (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
}

/** `addRow` is unrolled for this size, at which the summaries add 1.6% to the memory. */
const BLOCK_WORDS = 4;
const BLOCK_BITS = 32 * BLOCK_WORDS;

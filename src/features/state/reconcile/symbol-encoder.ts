/**
 * Creates the symbols of a set, as many as needed.
 *
 * It uses a copy of the set, so later changes of the set have no effect. Each call looks at every
 * entry once and adds it to its new symbols: O(entries · log symbols) in total.
 */
import { withRoom, type ReconciliationSet } from './reconciliation-set.ts';
import { Salt, SALTED_WORDS, type SaltKey } from './salt.ts';
import type { Symbols } from './symbols.ts';
import { SYMBOLS_FIRST } from './symbol-plan.ts';
import { addToSymbols, SYMBOL_WORDS } from './symbol-positions.ts';

export class SymbolEncoder {
  readonly salt: Salt;
  readonly setSize: number;
  readonly #slots: Uint32Array;
  /** {@link SALTED_WORDS} for each entry. */
  readonly #salted: Int32Array;
  /** Next position of each entry. */
  readonly #next: Uint32Array;
  #words = new Int32Array(INITIAL_SYMBOLS * SYMBOL_WORDS);
  #made = 0;
  /** Number of entries that are in the first symbols. */
  #prepared = 0;

  constructor(set: ReconciliationSet, saltKey: SaltKey) {
    this.salt = new Salt(saltKey);
    this.setSize = set.size;
    this.#slots = new Uint32Array(set.size);
    this.#salted = new Int32Array(set.size * SALTED_WORDS);
    this.#next = new Uint32Array(set.size);
    for (let slot = 0, row = 0; slot < set.slotsEnd; slot++) {
      if (set.at(slot) === undefined) continue;
      this.#slots[row] = slot;
      set.copyWords(slot, this.#salted, row * SALTED_WORDS);
      row++;
    }
  }

  /**
   * Adds up to `countMax` entries to the first symbols. Returns true if there are no more. For a
   * large set, call it in several handlers, because it takes some 0.5 µs for each entry.
   */
  prepare(countMax: number): boolean {
    const end = Math.min(this.#prepared + countMax, this.setSize);
    for (let row = this.#prepared; row < end; row++) {
      const at = row * SALTED_WORDS;
      this.salt.salt(this.#salted, at);
      this.#next[row] = addToSymbols(this.#salted, at, 0, SYMBOLS_FIRST, this.#words, 1);
    }
    this.#prepared = end;
    return end === this.setSize;
  }

  /** Number of symbols created so far. */
  get made(): number {
    return this.#made;
  }

  /** Returns the symbols `from` … `to` − 1, as far as {@link SYMBOLS_MAX} allows. */
  symbols(from: number, to: number): Symbols {
    this.prepare(Infinity);
    const end = Math.min(to, SYMBOLS_MAX);
    if (end > this.#made) this.#extend(end);
    return { from, words: this.#words.slice(from * SYMBOL_WORDS, end * SYMBOL_WORDS) };
  }

  /** Slots of the entries with these ids, in any order. See `SetDifference.onlyThereIds`. */
  slotsOf(ids: readonly number[]): number[] {
    const wanted = new Set(ids.map((id) => id | 0));
    return this.#slotsWhere((at) => wanted.has(this.#salted[at]!));
  }

  /** Slots of the entries with these salted digests, in any order. */
  findSlots(digests: readonly Int32Array[]): number[] {
    const byId = new Map(digests.map((words) => [words[0]!, words]));
    return this.#slotsWhere((at) =>
      byId.get(this.#salted[at]!)?.every((word, i) => word === this.#salted[at + i]),
    );
  }

  /** @param matches gets the index of an entry's words in `#salted` */
  #slotsWhere(matches: (at: number) => boolean | undefined): number[] {
    const found = this.#slots.filter((_, row) => matches(row * SALTED_WORDS));
    return [...found];
  }

  #extend(to: number): void {
    this.#words = withRoom(this.#words, to * SYMBOL_WORDS);
    const { setSize } = this;
    const next = this.#next;
    for (let row = 0; row < setSize; row++) {
      if (next[row]! >= to) continue;
      next[row] = addToSymbols(this.#salted, row * SALTED_WORDS, next[row]!, to, this.#words, 1);
    }
    this.#made = to;
  }
}

/** Maximum number of symbols of a session: 430 kB on the wire. */
export const SYMBOLS_MAX = 16_384;
const INITIAL_SYMBOLS = 32;

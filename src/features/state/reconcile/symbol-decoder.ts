/**
 * Finds the difference between the local set and a remote one from the symbols of the remote set.
 *
 * It subtracts the local symbols. If the mark of a remaining symbol matches its digest, it has
 * exactly one entry: a difference. Removing that entry from its other symbols leaves further
 * symbols with one entry. Symbol 0 has every entry, so all differences are known when it is empty.
 *
 * Correct symbols never give more entries than symbols, or an entry that is not in the symbol it
 * was found in. Both end the session as `invalid`, so the work is bounded by the number of symbols.
 */
import { coverageMark } from '../../../core/index.ts';
import { withRoom, type ReconciliationSet } from './reconciliation-set.ts';
import { SALTED_WORDS, type SaltKey } from './salt.ts';
import { SYMBOLS_MAX, SymbolEncoder } from './symbol-encoder.ts';
import { COUNT_WORD, addToSymbols, SYMBOL_WORDS } from './symbol-positions.ts';
import { estimateDifferences, symbolsToRequest } from './symbol-plan.ts';
import { symbolCount, type Symbols } from './symbols.ts';

/**
 * - `more`: further symbols are needed.
 * - `done`: the difference is known.
 * - `exhausted`: the difference is not known after the maximum number of symbols.
 * - `invalid`: no set has such symbols.
 */
export type DecoderState = 'more' | 'done' | 'exhausted' | 'invalid';

export interface SetDifference {
  /** Slots of entries that only the local set has. */
  readonly onlyHere: readonly number[];
  /** First words of salted digests that only the remote set has: see `SymbolEncoder.slotsOf`. */
  readonly onlyThereIds: readonly number[];
}

export class SymbolDecoder {
  readonly saltKey: SaltKey;
  readonly #set: ReconciliationSet;
  readonly #symbolsMax: number;
  /** Created with the first symbols, because it takes long for a large set. */
  #createdEncoder: SymbolEncoder | undefined;
  #state: DecoderState = 'more';
  /** Remote symbols without local entries and without the differences found so far. */
  #remaining = new Int32Array(0);
  #taken = 0;
  /** Counts of the symbols after subtraction of the local ones, for the estimate. */
  readonly #counts: number[] = [];
  readonly #found: FoundDigest[] = [];

  constructor(set: ReconciliationSet, saltKey: SaltKey, symbolsMax = SYMBOLS_MAX) {
    this.#set = set;
    this.saltKey = saltKey;
    this.#symbolsMax = Math.min(symbolsMax, SYMBOLS_MAX);
  }

  get state(): DecoderState {
    return this.#state;
  }

  /** Number of symbols used so far, which is the position of the next one. */
  get taken(): number {
    return this.#taken;
  }

  /** Estimated number of differences; undefined before the first symbols. */
  get estimate(): number | undefined {
    if (this.#taken === 0) return undefined;
    return Math.max(this.#found.length, estimateDifferences(this.#counts));
  }

  /** Total number of symbols to request next. */
  get symbolsWanted(): number {
    return Math.min(symbolsToRequest(this.#taken, this.estimate ?? 0), this.#symbolsMax);
  }

  /** Undefined unless the state is `done`. */
  get difference(): SetDifference | undefined {
    if (this.#state !== 'done') return undefined;
    return {
      onlyHere: this.#encoder.findSlots(this.#foundWords(-1)),
      onlyThereIds: this.#foundWords(1).map(([id]) => id! >>> 0),
    };
  }

  /** True if one of the sets has so many more entries that decoding cannot succeed. */
  isHopeless({ from, words }: Symbols): boolean {
    // The first symbol has the size of the remote set.
    return from === 0 && Math.abs(words[COUNT_WORD]! - this.#set.size) > this.#symbolsMax;
  }

  /** See `SymbolEncoder.prepare`. */
  prepare(countMax: number): boolean {
    return this.#encoder.prepare(countMax);
  }

  /** Uses the next symbols. Skips repeated ones, and all of them if there is a gap before them. */
  addSymbols(symbols: Symbols): DecoderState {
    const end = Math.min(symbols.from + symbolCount(symbols), this.#symbolsMax);
    if (this.#state !== 'more' || symbols.from > this.#taken || end <= this.#taken) {
      return this.#state;
    }
    const start = this.#taken;
    if (start === 0 && this.isHopeless(symbols)) return (this.#state = 'exhausted');
    this.#subtractOwn(symbols, start, end);
    this.#state = this.#peel(start);
    if (this.#state === 'more' && this.#taken >= this.#symbolsMax) {
      coverageMark('symbols-exhausted');
      this.#state = 'exhausted';
    }
    if (this.#state === 'invalid') coverageMark('symbols-invalid');
    return this.#state;
  }

  get #encoder(): SymbolEncoder {
    return (this.#createdEncoder ??= new SymbolEncoder(this.#set, this.saltKey));
  }

  #subtractOwn({ from, words }: Symbols, start: number, end: number): void {
    const own = this.#encoder.symbols(start, end).words;
    this.#remaining = withRoom(this.#remaining, end * SYMBOL_WORDS);
    const remaining = this.#remaining;
    const offset = (start - from) * SYMBOL_WORDS;
    for (let at = 0; at < own.length; at += SYMBOL_WORDS) {
      const to = start * SYMBOL_WORDS + at;
      for (let word = 0; word < COUNT_WORD; word++) {
        remaining[to + word] = words[offset + at + word]! ^ own[at + word]!;
      }
      const count = words[offset + at + COUNT_WORD]! - own[at + COUNT_WORD]!;
      remaining[to + COUNT_WORD] = count;
      this.#counts.push(count);
    }
    this.#taken = end;
    for (const digest of this.#found) if (digest.next < end) this.#subtractFound(digest);
  }

  /** Removes a difference from its symbols. Adds the changed positions to `changed`. */
  #subtractFound(digest: FoundDigest, changed?: number[]): void {
    const { next, sign, words } = digest;
    digest.next = addToSymbols(words, 0, next, this.#taken, this.#remaining, -sign, changed);
  }

  /** Finds differences in the symbols from `start` on, and in those that change by that. */
  #peel(start: number): DecoderState {
    const positions: number[] = [];
    for (let position = this.#taken - 1; position >= start; position--) positions.push(position);
    for (let position = positions.pop(); position !== undefined; position = positions.pop()) {
      const digest = this.#decodeSingle(position);
      if (digest === undefined) continue;
      if (this.#found.length === this.#taken) return 'invalid';
      this.#found.push(digest);
      this.#subtractFound(digest, positions);
      if (!this.#isEmpty(position)) return 'invalid';
    }
    if (!this.#isEmpty(0)) return 'more';
    for (let position = 1; position < this.#taken; position++) {
      if (!this.#isEmpty(position)) return 'invalid';
    }
    return 'done';
  }

  /** Returns the entry of a symbol that has exactly one. */
  #decodeSingle(position: number): FoundDigest | undefined {
    const at = position * SYMBOL_WORDS;
    const remaining = this.#remaining;
    const sign = remaining[at + COUNT_WORD]!;
    if (sign !== 1 && sign !== -1) return undefined;
    const words = new Int32Array(SALTED_WORDS);
    for (let word = 0; word < 4; word++) words[word] = remaining[at + word]!;
    this.#encoder.salt.expand(words, 0);
    if (words[4] !== remaining[at + 4] || words[5] !== remaining[at + 5]) return undefined;
    return { words, sign, next: 0 };
  }

  #isEmpty(position: number): boolean {
    const at = position * SYMBOL_WORDS;
    for (let word = 0; word < SYMBOL_WORDS; word++) {
      if (this.#remaining[at + word] !== 0) return false;
    }
    return true;
  }

  #foundWords(sign: number): Int32Array[] {
    return this.#found.filter((one) => one.sign === sign).map(({ words }) => words.subarray(0, 4));
  }
}

interface FoundDigest {
  /** See {@link SALTED_WORDS}. */
  readonly words: Int32Array;
  /** 1: only in the remote set; −1: only in the local set. */
  readonly sign: number;
  /** First position from which it has not been removed yet. */
  next: number;
}

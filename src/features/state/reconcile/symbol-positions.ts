/**
 * Positions of the symbols that an entry is in: position i with probability ρ(i) = 1/(1 + i/2).
 *
 * From position i, the next one is beyond i + g with probability
 * Π (1 − ρ) = (i+1)(i+2) / ((i+g+1)(i+g+2)). A square root inverts that exactly; the paper (see
 * symbols.ts) approximates it. The random bits are a Weyl sequence with start and step from the
 * salted digest, mixed by the finalizer of MurmurHash3.
 */
import { mix32 } from '../../../core/index.ts';

/** Words of a symbol: xor of salted digests (4), xor of marks (2), signed count (1). */
export const SYMBOL_WORDS = 7;

export const COUNT_WORD = 6;

/** Share of the entries that symbol `position` has. */
export function density(position: number): number {
  return 1 / (1 + position / 2);
}

/** Position after `position`, chosen by 32 random bits. */
export function nextPosition(position: number, bits: number): number {
  const share = (bits + 0.5) / 2 ** 32;
  const product = ((position + 1) * (position + 2)) / share;
  const next = Math.ceil((Math.sqrt(1 + 4 * product) - 1) / 2) - 1;
  return next > position ? Math.min(next, POSITION_MAX) : position + 1;
}

const POSITION_MAX = 2 ** 32 - 1;

/**
 * Adds an entry to its symbols from position `first` to `to` − 1 (`sign` 1), or removes it (−1).
 * `salted` has the entry's words at `at`, including the state of its random bits. Adds each changed
 * position to `changed`. Returns the entry's first position from `to` on.
 */
export function addToSymbols(
  salted: Int32Array,
  at: number,
  first: number,
  to: number,
  into: Int32Array,
  sign: number,
  changed?: number[],
): number {
  // No loop over the words: it would take most of the time of a sync.
  const w0 = salted[at]!;
  const w1 = salted[at + 1]!;
  const w2 = salted[at + 2]!;
  const w3 = salted[at + 3]!;
  const w4 = salted[at + 4]!;
  const w5 = salted[at + 5]!;
  const step = salted[at + STEP]! | 1; // An even step would repeat too early.
  let state = salted[at + STATE]!;
  let position = first;
  while (position < to) {
    const symbol = position * SYMBOL_WORDS;
    into[symbol]! ^= w0;
    into[symbol + 1]! ^= w1;
    into[symbol + 2]! ^= w2;
    into[symbol + 3]! ^= w3;
    into[symbol + 4]! ^= w4;
    into[symbol + 5]! ^= w5;
    into[symbol + COUNT_WORD]! += sign;
    changed?.push(position);
    state = (state + step) | 0;
    position = nextPosition(position, mix32(state));
  }
  salted[at + STATE] = state;
  return position;
}

/** Indices among the salted words. */
const STATE = 6;
const STEP = 7;

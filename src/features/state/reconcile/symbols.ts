/**
 * Coded symbols of a set: Yang, Gilad, Alizadeh, "Practical Rateless Set Reconciliation" (SIGCOMM
 * 2024).
 *
 * Each entry is in symbol i with probability ρ(i) = 1/(1 + i/2). A symbol has the xor of its
 * entries' salted digests, the xor of their marks, and their number. The symbols of one node minus
 * those of another are the symbols of their difference. About 1.35 symbols for each difference are
 * enough to decode it, whatever the size of the sets.
 */
import { varintBytes, type Reader, type Writer } from '../../../core/index.ts';
import { COUNT_WORD, density, SYMBOL_WORDS } from './symbol-positions.ts';

/** Consecutive symbols. */
export interface Symbols {
  /** Position of the first symbol. */
  readonly from: number;
  /** {@link SYMBOL_WORDS} for each symbol. */
  readonly words: Int32Array;
}

export function symbolCount({ words }: Symbols): number {
  return words.length / SYMBOL_WORDS;
}

/** `setSize` is the number of entries in the encoded set. */
export function sizeOfSymbols({ from, words }: Symbols, setSize: number): number {
  let bytes = 0;
  for (let at = 0, position = from; at < words.length; at += SYMBOL_WORDS, position++) {
    bytes +=
      COUNT_WORD * 4 +
      varintBytes(zigzag(words[at + COUNT_WORD]! - expectedCount(setSize, position)));
  }
  return bytes;
}

/** Writes each count as its difference from the expected one, which takes a byte or two. */
export function writeSymbols({ from, words }: Symbols, setSize: number, to: Writer): void {
  for (let at = 0, position = from; at < words.length; at += SYMBOL_WORDS, position++) {
    for (let word = 0; word < COUNT_WORD; word++) to.u32(words[at + word]! >>> 0);
    to.varint(zigzag(words[at + COUNT_WORD]! - expectedCount(setSize, position)));
  }
}

/** Reads `count` symbols. Returns undefined if they are invalid; the reader has then failed. */
export function readSymbols(
  from: number,
  count: number,
  setSize: number,
  reader: Reader,
): Symbols | undefined {
  if (count * SYMBOL_BYTES_MIN > reader.left) reader.fail();
  if (!reader.ok) return undefined;
  const words = new Int32Array(count * SYMBOL_WORDS);
  for (let at = 0, position = from; at < words.length; at += SYMBOL_WORDS, position++) {
    for (let word = 0; word < COUNT_WORD; word++) words[at + word] = reader.u32();
    const entries = unzigzag(reader.varint()) + expectedCount(setSize, position);
    if (Math.abs(entries) >= 2 ** 31) reader.fail();
    words[at + COUNT_WORD] = entries;
  }
  return reader.ok ? { from, words } : undefined;
}

const SYMBOL_BYTES_MIN = COUNT_WORD * 4 + 1;

function expectedCount(setSize: number, position: number): number {
  return Math.round(setSize * density(position));
}

function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

function unzigzag(value: number): number {
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}

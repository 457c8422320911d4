/**
 * A node's entries and their 128-bit digests, which two nodes compare to find missing entries.
 *
 * The digests are in one flat array. A slot that became free is reused. The checksum is the sum of
 * the first halves of all digests modulo 2^64, so it does not depend on the order.
 */
import { assert, type Crypto } from '../../../core/index.ts';

/** Enough against chosen collisions: finding one takes 2^64 hashes. */
const DIGEST_BYTES = 16;
const DIGEST_WORDS = DIGEST_BYTES / 4;

/** 64 bits over a set of entries, as two halves of 0 … 2^32 − 1. */
export interface SetChecksum {
  readonly high: number;
  readonly low: number;
}

/** First half of the SHA-256 hash over an entry's bytes. */
export function entryDigest(bytes: Uint8Array, crypto: Crypto): Uint8Array {
  return crypto.sha256(bytes).slice(0, DIGEST_BYTES);
}

export function isSameChecksum(a: SetChecksum, b: SetChecksum): boolean {
  return a.high === b.high && a.low === b.low;
}

export class ReconciliationSet<T = unknown> {
  #words = new Int32Array(INITIAL_SLOTS * DIGEST_WORDS);
  /** Entries by slot. */
  readonly #entries: (T | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  #high = 0;
  #low = 0;

  get size(): number {
    return this.#entries.length - this.#freeSlots.length;
  }

  /** All used slots are below this number. */
  get slotsEnd(): number {
    return this.#entries.length;
  }

  get checksum(): SetChecksum {
    return { high: this.#high, low: this.#low };
  }

  /** Adds an entry that is not in the set yet. Returns its slot. */
  add(digest: Uint8Array, entry: T): number {
    assert(digest.length === DIGEST_BYTES, 'a digest has 16 bytes');
    const slot = this.#freeSlots.pop() ?? this.#entries.length;
    this.#entries[slot] = entry;
    this.#words = withRoom(this.#words, this.#entries.length * DIGEST_WORDS);
    for (let word = 0, at = 0; word < DIGEST_WORDS; word++, at += 4) {
      this.#words[slot * DIGEST_WORDS + word] =
        (digest[at]! << 24) | (digest[at + 1]! << 16) | (digest[at + 2]! << 8) | digest[at + 3]!;
    }
    this.#addToChecksum(slot, 1);
    return slot;
  }

  remove(slot: number): void {
    assert(this.at(slot) !== undefined, 'no entry in this slot');
    this.#addToChecksum(slot, -1);
    this.#entries[slot] = undefined;
    this.#freeSlots.push(slot);
  }

  at(slot: number): T | undefined {
    return this.#entries[slot];
  }

  /** Copies the {@link DIGEST_WORDS} words of a digest. */
  copyWords(slot: number, into: Int32Array, at: number): void {
    for (let word = 0; word < DIGEST_WORDS; word++) {
      into[at + word] = this.#words[slot * DIGEST_WORDS + word]!;
    }
  }

  #addToChecksum(slot: number, sign: 1 | -1): void {
    const at = slot * DIGEST_WORDS;
    const low = this.#low + sign * (this.#words[at + 1]! >>> 0);
    const carry = Math.floor(low / 2 ** 32);
    this.#low = low >>> 0;
    this.#high = (this.#high + sign * (this.#words[at]! >>> 0) + carry) >>> 0;
  }
}

const INITIAL_SLOTS = 16;

/** Returns the array if it has room for `length` words, and otherwise a larger copy. */
export function withRoom(words: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
  if (length <= words.length) return words;
  const grown = new Int32Array(Math.max(length, 2 * words.length));
  grown.set(words);
  return grown;
}

export function isEmptySet({ high, low }: SetChecksum): boolean {
  return high === 0 && low === 0;
}

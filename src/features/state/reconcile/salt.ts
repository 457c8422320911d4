/**
 * Salts digests with a random key for each sync session, so that a node that writes entries cannot
 * choose them such that their symbols cancel or their marks are equal.
 *
 * salted = π(digest ⊕ K) ⊕ K, where π is Chaskey's permutation (Mouha et al., SAC 2014) with its
 * eight rounds. Four more rounds under a second key give the other words of {@link SALTED_WORDS}.
 */
import type { Random } from '../../../core/index.ts';

/** Random key of a session: four words of 32 bits. */
export type SaltKey = readonly [number, number, number, number];

/** Bytes of a {@link SaltKey} on the wire. */
export const SALT_BYTES = 16;

/**
 * Words of a salted entry: salted digest (4), mark (2), start and step of its positions (2). The
 * mark is not linear, so a sum of several entries does not have the mark of its digest.
 */
export const SALTED_WORDS = 8;

export function randomSaltKey(random: Random): SaltKey {
  return [random.u32(), random.u32(), random.u32(), random.u32()];
}

export class Salt {
  readonly key: SaltKey;
  readonly #markKey: Int32Array;
  readonly #state = new Int32Array(4);

  constructor(key: SaltKey) {
    this.key = key;
    this.#state.set(key);
    permute(this.#state, ROUNDS);
    this.#markKey = this.#state.slice();
  }

  /** Replaces the digest at `at` by its salted digest, and writes the other four words after it. */
  salt(words: Int32Array, at: number): void {
    this.#encrypt(words, at, at, this.key, ROUNDS);
    this.expand(words, at);
  }

  /** Writes mark, start and step after the salted digest at `at`. */
  expand(words: Int32Array, at: number): void {
    this.#encrypt(words, at, at + 4, this.#markKey, MARK_ROUNDS);
  }

  #encrypt(words: Int32Array, from: number, to: number, key: ArrayLike<number>, rounds: number) {
    const state = this.#state;
    for (let word = 0; word < 4; word++) state[word] = words[from + word]! ^ key[word]!;
    permute(state, rounds);
    for (let word = 0; word < 4; word++) words[to + word] = state[word]! ^ key[word]!;
  }
}

const ROUNDS = 8;
/** Enough to let each bit change all words, because the input is already random. */
const MARK_ROUNDS = 4;

function permute(state: Int32Array, rounds: number): void {
  let v0 = state[0]!;
  let v1 = state[1]!;
  let v2 = state[2]!;
  let v3 = state[3]!;
  for (let round = 0; round < rounds; round++) {
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 13) | (v3 >>> 19)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 7) | (v1 >>> 25)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
  }
  state[0] = v0;
  state[1] = v1;
  state[2] = v2;
  state[3] = v3;
}

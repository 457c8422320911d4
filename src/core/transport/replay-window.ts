import { assert } from '../errors.ts';

/** Larger than any reordering of packets between two nodes. */
export const WINDOW_SIZE = 1024;

/** The envelope has 48 bits for the counter. Hence divisions below instead of shifts. */
export const PACKET_COUNTER_MAX = 2 ** 48 - 1;

const WORD_BITS = 32;
/** One more than the window needs, because the newest word is not full. */
const WORDS = WINDOW_SIZE / WORD_BITS + 1;

/** `fresh`: not received before. `replay`: received before. `late`: older than the window. */
export type Freshness = 'fresh' | 'replay' | 'late';

/**
 * Counters received from one sender: the sliding window of IPsec (RFC 4303, section 3.4.3), as a
 * ring of words that is never shifted (RFC 6479).
 */
export class ReplayWindow {
  readonly #words = new Uint32Array(WORDS);
  readonly #floor: number;
  readonly #size: number;
  #top: number;

  /**
   * @param floor counters up to this one are late
   * @param size at most {@link WINDOW_SIZE}
   */
  constructor(floor = -1, size = WINDOW_SIZE) {
    assert(size <= WINDOW_SIZE, 'the replay window is too large');
    this.#floor = floor;
    this.#size = size;
    this.#top = floor;
  }

  /** Checks a counter, and marks it as received. */
  record(counter: number): Freshness {
    if (counter <= this.#floor || counter <= this.#top - this.#size) return 'late';
    const word = Math.floor(counter / WORD_BITS);
    const bit = 1 << (counter % WORD_BITS);
    const at = word % WORDS;
    if (counter > this.#top) {
      this.#advance(word);
      this.#top = counter;
    } else if ((this.#words[at]! & bit) !== 0) {
      return 'replay';
    }
    this.#words[at]! |= bit;
    return 'fresh';
  }

  /** Clears the words from the old top to the new one. */
  #advance(word: number): void {
    const before = Math.floor(this.#top / WORD_BITS);
    const entered = Math.min(word - before, WORDS);
    for (let i = 0; i < entered; i++) this.#words[(word - i) % WORDS] = 0;
  }
}

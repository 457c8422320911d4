/**
 * Limits the first join requests to a few seeds at a time.
 *
 * Discovery makes every member a seed, and each seed replies with the whole member list. One list
 * from a ready member is enough, so the other seeds wait here for a moment.
 */
import type { Address, Random } from '../../core/index.ts';

export class SeedQueue {
  #waiting: Address[] = [];
  /** Number of seeds that may be asked now. */
  #room: number;

  /** @param asked number of requests that are already open */
  constructor(asked: number) {
    this.#room = OPEN_REQUESTS_MAX - asked;
  }

  /** Returns the seeds to ask now. They are random, to spread the load over all of them. */
  add(seeds: readonly Address[], random: Random): Address[] {
    this.#waiting.push(...seeds);
    const due: Address[] = [];
    for (; this.#room > 0 && this.#waiting.length > 0; this.#room--)
      due.push(...this.#waiting.splice(random.below(this.#waiting.length), 1));
    return due;
  }

  /** Call it when a seed is unreachable or isn't ready. Returns the one that takes its place. */
  replace(random: Random): Address[] {
    this.#room++;
    return this.add([], random);
  }

  /** Returns all waiting seeds. From then on, no seed has to wait. */
  release(): Address[] {
    this.#room = Infinity;
    return this.#waiting.splice(0);
  }
}

/** With one, a single dead address would delay the join. */
export const OPEN_REQUESTS_MAX = 3;

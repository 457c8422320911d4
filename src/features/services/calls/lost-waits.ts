/** Counts the calls that have recently given up waiting, in bounded memory. */
export class LostWaits {
  /** By second, oldest first. */
  readonly #counts = new Map<number, number>();

  add(now: number): void {
    const second = this.#expire(now);
    this.#counts.set(second, (this.#counts.get(second) ?? 0) + 1);
  }

  count(now: number): number {
    this.#expire(now);
    return this.#counts.values().reduce((sum, count) => sum + count, 0);
  }

  clear(): void {
    this.#counts.clear();
  }

  /** Returns the current second. */
  #expire(now: number): number {
    const second = Math.floor(now / 1000);
    for (const old of this.#counts.keys()) {
      if (old > second - RECENT_SECONDS) break;
      this.#counts.delete(old);
    }
    return second;
  }
}

/** Three default timeouts, so that a caller with one call at a time always has a loss in it. */
const RECENT_SECONDS = 30;

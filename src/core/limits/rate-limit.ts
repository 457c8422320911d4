/** Fixed-window rate limit: at most `max` units in each window of time. */
export class RateLimit {
  readonly #max: number;
  readonly #windowMs: number;
  #windowStartMs = -Infinity;
  #used = 0;
  #rejected = 0;

  constructor(max: number, windowMs = 1000) {
    this.#max = max;
    this.#windowMs = windowMs;
  }

  /** Calls of `allow` that returned false. */
  get rejected(): number {
    return this.#rejected;
  }

  /** True if the current window is over, so that `allow` starts a new one. */
  isWindowOver(now: number): boolean {
    return now - this.#windowStartMs >= this.#windowMs;
  }

  /**
   * Uses units of the current window. Returns false if none is left. The last call may exceed the
   * limit, because a large item would otherwise never be allowed.
   */
  allow(now: number, units = 1): boolean {
    if (this.isWindowOver(now)) {
      this.#windowStartMs = now;
      this.#used = 0;
    }
    if (this.#used >= this.#max) {
      this.#rejected++;
      return false;
    }
    this.#used += units;
    return true;
  }
}

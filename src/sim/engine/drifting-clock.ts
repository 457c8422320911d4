/** A clock that runs too fast or too slow, and never goes back. */
export class DriftingClock {
  #rate = 1;
  /** Reading at the last change of the rate, and the true time of that change. */
  #shownMs: number;
  #sinceMs: number;
  #leastMs: number;

  /** Starts with the right time and rate. */
  constructor(nowMs: number) {
    this.#shownMs = nowMs;
    this.#sinceMs = nowMs;
    this.#leastMs = nowMs;
  }

  setRate(rate: number, nowMs: number): void {
    this.#shownMs = this.read(nowMs);
    this.#sinceMs = nowMs;
    this.#rate = rate;
  }

  /** Reading at a true time. */
  read(nowMs: number): number {
    return Math.max(this.#leastMs, this.#shownMs + (nowMs - this.#sinceMs) * this.#rate);
  }

  /** True time in which the clock advances by `delayMs`. */
  durationMs(delayMs: number): number {
    return delayMs / this.#rate;
  }

  /**
   * Sets the least value of all later readings. So a rounding error cannot show a timer as early.
   */
  advanceTo(dueMs: number): void {
    this.#leastMs = Math.max(this.#leastMs, dueMs);
  }
}

const INTERVALS_MAX = 1000;
/** Smallest standard deviation that counts. */
const DEVIATION_MIN_MS = 100;
/** Pause that is still normal, such as a garbage collection. */
const PAUSE_MS = 3000;

/**
 * The φ-accrual failure detector (Hayashibara et al. 2004) with normally distributed intervals, in
 * the approximation that Akka uses. It computes only if φ is above a threshold, which needs no
 * logarithm.
 */
export class HeartbeatIntervals {
  #lastMs: number;
  #count = 2;
  #sumMs: number;
  #squares: number;

  /** Starts with two guesses, a quarter of the interval below and above it. */
  constructor(now: number, intervalMs: number) {
    this.#lastMs = now;
    this.#sumMs = 2 * intervalMs;
    this.#squares = 2 * intervalMs ** 2 * (1 + 1 / 16);
  }

  add(now: number): void {
    const intervalMs = now - this.#lastMs;
    this.#lastMs = now;
    if (this.#count === INTERVALS_MAX) {
      this.#sumMs -= this.#sumMs / INTERVALS_MAX;
      this.#squares -= this.#squares / INTERVALS_MAX;
    } else this.#count++;
    this.#sumMs += intervalMs;
    this.#squares += intervalMs ** 2;
  }

  isAbove(threshold: number, now: number): boolean {
    const mean = this.#sumMs / this.#count;
    const variance = Math.max(0, this.#squares / this.#count - mean ** 2);
    const deviation = Math.max(DEVIATION_MIN_MS, Math.sqrt(variance));
    const y = (now - this.#lastMs - mean - PAUSE_MS) / deviation;
    // The logistic approximation of the normal distribution.
    return y * (1.5976 + 0.070566 * y * y) > threshold * Math.LN10;
  }
}

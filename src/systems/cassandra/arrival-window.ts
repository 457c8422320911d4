/** φ is the logarithm to the base 10. */
const PER_DECADE = Math.LOG10E;
const INTERVALS_MAX = 1000;

/**
 * The φ-accrual failure detector of Hayashibara et al. (2004) as Cassandra simplifies it: the
 * intervals between heartbeats have an exponential distribution, so φ is the silence divided by the
 * mean interval, times log10(e).
 *
 * Cassandra keeps the last 1,000 intervals. This class keeps only their sum; each further interval
 * replaces one of mean length.
 */
export class ArrivalWindow {
  readonly #intervalMaxMs: number;
  #lastMs: number;
  #sumMs: number;
  #count = 1;

  /** @param intervalMaxMs longer intervals do not count; also the first estimate */
  constructor(now: number, intervalMaxMs: number) {
    this.#lastMs = now;
    this.#intervalMaxMs = intervalMaxMs;
    this.#sumMs = intervalMaxMs;
  }

  add(now: number): void {
    const intervalMs = now - this.#lastMs;
    this.#lastMs = now;
    if (intervalMs > this.#intervalMaxMs) return;
    if (this.#count === INTERVALS_MAX) this.#sumMs -= this.#sumMs / INTERVALS_MAX;
    else this.#count++;
    this.#sumMs += intervalMs;
  }

  phi(now: number): number {
    return ((now - this.#lastMs) / (this.#sumMs / this.#count)) * PER_DECADE;
  }
}

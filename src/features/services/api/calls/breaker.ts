/**
 * A circuit breaker. An instance whose handler fails immediately always looks idle, and would
 * attract most calls. So it rests after several failures in a row, for longer each time.
 */
export class Breaker {
  /** It wants no calls before this time. */
  restUntilMs = -Infinity;
  #failures = 0;
  /** Average number of failures before a success. Some handlers reject much of their input. */
  #usualFailures = 0;
  /** Length of the last rest; 0 after a success. */
  #restMs = 0;

  /** True from a rest until the next success. It should then take one call at a time. */
  get isTripped(): boolean {
    return this.#restMs > 0;
  }

  handleSuccess(): void {
    if (!this.isTripped) this.#usualFailures += (this.#failures - this.#usualFailures) / 10;
    this.#failures = this.#restMs = 0;
    this.restUntilMs = -Infinity;
  }

  handleFailure(now: number): void {
    if (now < this.restUntilMs) return;
    if (++this.#failures < FAILURES_MIN + Math.floor(USUAL_FACTOR * this.#usualFailures)) return;
    this.#restMs = Math.min(REST_MS_MAX, Math.max(REST_MS_MIN, 2 * this.#restMs));
    this.restUntilMs = now + this.#restMs;
  }
}

/** Fewer failures in a row are probably caused by bad input. */
const FAILURES_MIN = 3;
/** With random failures at any rate, fewer than one run in 500 is this much longer than usual. */
const USUAL_FACTOR = 8;
const REST_MS_MIN = 1000;
const REST_MS_MAX = 30_000;

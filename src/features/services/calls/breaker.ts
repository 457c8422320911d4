/**
 * A circuit breaker. An instance whose handler fails immediately always looks idle, and would
 * attract most calls. So after several failures in a row it takes one call per *rest*, and each
 * rest is longer, until a call succeeds.
 */
import { BoundedMap } from '../../../core/index.ts';
import { UsualFailures } from './usual-failures.ts';

export class Breaker {
  #restUntilMs = -Infinity;
  #failures = 0;
  readonly #usual = new UsualFailures();
  /** Length of the last rest; 0 after a success. */
  #restMs = 0;
  /** Callers whose last call succeeded. Bad input from others doesn't keep them away. */
  readonly #satisfied = new BoundedMap<string, true>(CALLERS_MAX);

  /** Time until this caller may make one call. Undefined if it may make any number. */
  restFor(from: string, now: number): number | undefined {
    if (!this.isTripped(now) || this.#satisfied.has(from)) return undefined;
    return Math.max(0, Math.ceil(this.#restUntilMs - now));
  }

  /** The next rest begins with the trial call, because that may hang. */
  handleStart(now: number): void {
    if (this.isTripped(now)) this.#rest(now);
  }

  handleSuccess(from: string): void {
    if (this.#restMs === 0) this.#usual.add(this.#failures);
    this.#failures = this.#restMs = 0;
    this.#restUntilMs = -Infinity;
    this.#satisfied.setNewest(from, true);
  }

  handleFailure(from: string, now: number): void {
    // If even a satisfied caller now fails, the instance is to blame.
    if (this.#satisfied.delete(from) && this.isTripped(now)) this.#satisfied.clear();
    if (++this.#failures >= FAILURES_MIN + this.#usual.runMax) this.#rest(now);
  }

  /** Old failures say nothing about an instance that has had no call since. */
  isTripped(now: number): boolean {
    return now < this.#restUntilMs + REST_MS_MAX;
  }

  #rest(now: number): void {
    if (now < this.#restUntilMs) return;
    this.#restMs = Math.min(REST_MS_MAX, Math.max(REST_MS_MIN, 2 * this.#restMs));
    this.#restUntilMs = now + this.#restMs;
  }
}

/** Fewer failures in a row are probably caused by bad input. */
export const FAILURES_MIN = 3;
const REST_MS_MIN = 1000;
const REST_MS_MAX = 30_000;
const CALLERS_MAX = 1024;

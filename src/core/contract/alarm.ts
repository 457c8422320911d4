import { ROUNDING_MS, type Env } from './env.ts';

type TimerEnv = Pick<Env<never, never>, 'after' | 'now'>;

/** A timer that many callers may ask for. Timers cannot be cancelled, so it sets few of them. */
export class Alarm {
  readonly #timer: number;
  readonly #arg: number;
  #atMs = Infinity;

  constructor(timer: number, arg = 0) {
    this.#timer = timer;
    this.#arg = arg;
  }

  get isSet(): boolean {
    return this.#atMs < Infinity;
  }

  /** Sets the timer, unless it fires by then anyway. A delay of 0 means the end of this turn. */
  set(env: TimerEnv, delayMs: number): void {
    if (env.now + delayMs >= this.#atMs) return;
    this.#atMs = env.now + delayMs;
    env.after(delayMs, this.#timer, this.#arg);
  }

  /**
   * Call it first in the handler of the timer, which must then set it for all that remains.
   * Returns false if the alarm is set for later, because an earlier timer has overtaken this one.
   */
  handleTimer(now: number): boolean {
    if (now >= this.#atMs - ROUNDING_MS) this.#atMs = Infinity;
    return !this.isSet;
  }
}

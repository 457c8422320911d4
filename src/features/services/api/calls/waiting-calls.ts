import type { HearsayError } from '../../../../core/index.ts';
import type { Candidate } from './instance-order.ts';

export interface WaitingCall {
  readonly startMs: number;
  readonly deadlineMs: number;
  /** Both remove it from its queue. */
  start(candidate: Candidate): void;
  fail(error: HearsayError): void;
}

/** Decides which waiting call gets the next turn. */
export class WaitingCalls implements Iterable<WaitingCall> {
  readonly #repeats = new Set<WaitingCall>();
  readonly #others = new Set<WaitingCall>();
  /** Average duration of the calls that got a result. */
  #meanMs: number | undefined;

  get size(): number {
    return this.#repeats.size + this.#others.size;
  }

  *[Symbol.iterator](): Iterator<WaitingCall> {
    yield* this.#repeats;
    yield* this.#others;
  }

  add(call: WaitingCall, isRepeat: boolean): void {
    (isRepeat ? this.#repeats : this.#others).add(call);
  }

  delete(call: WaitingCall): boolean {
    return this.#others.delete(call) || this.#repeats.delete(call);
  }

  noteDuration(ms: number): void {
    this.#meanMs = 0.9 * (this.#meanMs ?? ms) + 0.1 * ms;
  }

  /**
   * The oldest call that can still finish, or else the newest one. In a lasting overload, the very
   * oldest would start just before its timeout, and so would every call after it.
   */
  next(now: number): WaitingCall | undefined {
    let last: WaitingCall | undefined;
    for (last of this) if (this.hasTime(last, now)) break;
    return last;
  }

  /** No call is passed over in the first half of its timeout. */
  hasTime({ deadlineMs, startMs }: WaitingCall, now: number): boolean {
    return deadlineMs - now >= Math.min(2 * (this.#meanMs ?? 0), (deadlineMs - startMs) / 2);
  }
}

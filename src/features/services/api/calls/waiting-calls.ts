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
  #deviationMs = 0;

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

  /** Averages like TCP's estimate of the round trip (RFC 6298). */
  noteDuration(ms: number): void {
    this.#meanMs ??= ms;
    this.#deviationMs += (Math.abs(ms - this.#meanMs) - this.#deviationMs) / 4;
    this.#meanMs += (ms - this.#meanMs) / 8;
  }

  /**
   * The oldest call that can still finish, or else the one with the most time left. In a lasting
   * overload, the very oldest would start just before its timeout, and so would all after it.
   */
  next(now: number): WaitingCall | undefined {
    let best: WaitingCall | undefined;
    for (const call of this) {
      if (this.hasTime(call, now)) return call;
      if (best === undefined || call.deadlineMs > best.deadlineMs) best = call;
    }
    return best;
  }

  /** No call is passed over in the first half of its timeout. */
  hasTime({ deadlineMs, startMs }: WaitingCall, now: number): boolean {
    const neededMs = MARGIN * (this.#meanMs ?? 0) + 2 * this.#deviationMs;
    return deadlineMs - now >= Math.min(neededMs, (deadlineMs - startMs) / 2);
  }
}

/** Even calls that always take equally long need time to travel. */
const MARGIN = 1.1;

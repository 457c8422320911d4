/** Keeps the calls of a program fair to the input that waits in the sockets. */
import { READING_MS_MAX } from './net/timers.ts';

/**
 * Calls `callback` after a delay. Returns a function that cancels this.
 *
 * Node.js runs timers before it reads sockets, so after a blocked event loop a call would time out
 * although its reply has arrived. So this reads input first: for one turn, and while more arrives
 * for as long again as the timer was late.
 *
 * @param inputs returns the number of inputs so far
 * @param unref true if the delay does not keep the process alive
 */
export function afterInput(
  delayMs: number,
  callback: () => void,
  inputs: () => number,
  unref = false,
): () => void {
  const dueMs = performance.now() + delayMs;
  let immediate: NodeJS.Immediate | undefined;
  const readInput = (untilMs: number): void => {
    const before = inputs();
    immediate = setImmediate(() => {
      if (inputs() !== before && performance.now() < untilMs) readInput(untilMs);
      else callback();
    });
  };
  const timer = setTimeout(() => {
    const now = performance.now();
    readInput(now + Math.min(READING_MS_MAX, now - dueMs));
  }, delayMs);
  if (unref) timer.unref();
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}

/** Measures a turn of the event loop from the first call in it. */
export class TurnBudget {
  #startMs = 0;
  #turnEnd: Promise<void> | undefined;

  /** Returns a promise for the end of the turn, if the turn has lasted long. */
  yieldIfBusy(): Promise<void> | undefined {
    const now = performance.now();
    if (this.#turnEnd !== undefined)
      return now - this.#startMs > TURN_MS ? this.#turnEnd : undefined;
    this.#startMs = now;
    this.#turnEnd = new Promise((resolve) => {
      setImmediate(() => {
        this.#turnEnd = undefined;
        resolve();
      });
    });
    return undefined;
  }
}

/** Enough for some batches of writes, and far below each timeout of the protocol. */
const TURN_MS = 4;

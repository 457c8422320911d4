/** Delays actions and keeps their order. Without a delay they run at once. */
export class DelayLine {
  readonly #waiting: (() => void)[] = [];
  #dueMs = 0;

  run(delayMs: number, action: () => void): void {
    if (delayMs <= 0 && this.#waiting.length === 0) {
      action();
      return;
    }
    const now = performance.now();
    this.#dueMs = Math.max(this.#dueMs, now + delayMs);
    this.#waiting.push(action);
    // Timers may fire in another order, so each runs the first waiting action.
    setTimeout(() => this.#waiting.shift()?.(), this.#dueMs - now);
  }
}

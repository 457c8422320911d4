/**
 * Time limit for a write to disk. Each step of a write needs the event loop. So the limit is
 * counted in ticks, and a blocked event loop costs only one of them.
 */
export class StallTimer {
  readonly #timer: NodeJS.Timeout;
  #ticks = 0;

  constructor(limitMs: number, onStall: () => void) {
    this.#timer = setInterval(() => {
      if (++this.#ticks < TICKS) return;
      this.cancel();
      onStall();
    }, limitMs / TICKS).unref();
  }

  /** Starts the limit again, after progress. */
  refresh(): void {
    this.#ticks = 0;
  }

  cancel(): void {
    clearInterval(this.#timer);
  }
}

const TICKS = 10;

/**
 * Time limit for a write to disk. Each step of a write needs the event loop. So the limit is
 * counted in ticks, and a blocked event loop costs only one of them.
 */
export class StallTimer {
  #timer: NodeJS.Timeout;
  #ticks = 0;

  constructor(limitMs: number, onStall: () => void) {
    const tick = (): void => {
      if (++this.#ticks === TICKS) onStall();
      else this.#timer = setTimeout(tick, limitMs / TICKS).unref();
    };
    this.#timer = setTimeout(tick, limitMs / TICKS).unref();
  }

  /** Starts the limit again, after progress. */
  refresh(): void {
    this.#ticks = 0;
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }
}

const TICKS = 10;

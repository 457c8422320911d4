/**
 * A leaky bucket, measured in the time that its content takes to drain. It fills up to twice its
 * size, so an overflow outlasts its cause by that time at most.
 */
export class LeakyBucket {
  sizeMs: number;
  #emptyMs = -Infinity;

  constructor(sizeMs: number) {
    this.sizeMs = sizeMs;
  }

  add(now: number, drainMs: number): void {
    this.#emptyMs = Math.min(Math.max(now, this.#emptyMs) + drainMs, now + 2 * this.sizeMs);
  }

  overflows(now: number): boolean {
    return this.#emptyMs > now + this.sizeMs;
  }
}

/**
 * A leaky bucket, measured in the time that its content takes to drain. It fills up to twice its
 * size, so an overflow outlasts its cause by that time at most.
 */
export class LeakyBucket {
  #sizeMs: number;
  #emptyMs = -Infinity;

  constructor(sizeMs: number) {
    this.#sizeMs = sizeMs;
  }

  /** Changes how fast the bucket drains. It stays as full as it is. */
  resize(now: number, sizeMs: number): void {
    if (sizeMs !== this.#sizeMs && this.#emptyMs > now)
      this.#emptyMs = now + ((this.#emptyMs - now) * sizeMs) / this.#sizeMs;
    this.#sizeMs = sizeMs;
  }

  add(now: number, drainMs: number): void {
    this.#emptyMs = Math.min(Math.max(now, this.#emptyMs) + drainMs, now + 2 * this.#sizeMs);
  }

  overflows(now: number): boolean {
    return this.#emptyMs > now + this.#sizeMs;
  }
}

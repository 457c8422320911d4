/** A growing count that others can wait for. */
export class Progress {
  #count = 0;
  /** Lowest count that a caller of `reach` waits for. */
  #wakeAt = Infinity;
  readonly #sleepers: (() => void)[] = [];

  get count(): number {
    return this.#count;
  }

  advanceTo(count: number): void {
    this.#count = count;
    if (count < this.#wakeAt) return;
    this.#wakeAt = Infinity;
    for (const wake of this.#sleepers.splice(0)) wake();
  }

  async reach(count: number): Promise<void> {
    while (this.#count < count) {
      this.#wakeAt = Math.min(this.#wakeAt, count);
      await new Promise<void>((wake) => this.#sleepers.push(wake));
    }
  }
}

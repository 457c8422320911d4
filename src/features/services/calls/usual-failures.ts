/** Tells bad input from a broken handler, by how many calls in a row usually fail. */
export class UsualFailures {
  #mean = 0;

  /** With random failures at any rate, fewer than one run in 500 is longer than this plus three. */
  get runMax(): number {
    return Math.floor(8 * this.#mean);
  }

  /** A success has ended a run of failures, which may be empty. */
  add(run: number): void {
    this.#mean += (run - this.#mean) / 10;
  }
}

/** Merges reports of a repeated problem: at most one per interval, with the number of cases. */
export class ReportLimit {
  readonly #intervalMs: number;
  #reportedMs = -Infinity;
  #unreported = 0;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** True if the next case is reported at once. */
  isDue(now: number): boolean {
    return now - this.#reportedMs >= this.#intervalMs;
  }

  /** Counts a case. Returns the number of cases to report now, or 0 if it is too early. */
  add(now: number): number {
    this.#unreported++;
    if (!this.isDue(now)) return 0;
    const count = this.#unreported;
    this.#unreported = 0;
    this.#reportedMs = now;
    return count;
  }
}

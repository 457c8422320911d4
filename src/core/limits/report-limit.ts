import { BoundedMap } from './bounded-map.ts';

/** Merges reports of a repeated problem: one per interval and cause, with the number of cases. */
export class ReportLimit {
  readonly #intervalMs: number;
  readonly #causesMax: number;
  /** Made at the first case, because most limits never get one. */
  #causes: BoundedMap<string, { reportedMs: number; unreported: number }> | undefined;

  /**
   * @param intervalMs by default, each cause is reported only once
   * @param causesMax number of causes that are remembered
   */
  constructor(intervalMs = Infinity, causesMax = CAUSES_MAX) {
    this.#intervalMs = intervalMs;
    this.#causesMax = causesMax;
  }

  /** True if the next case is reported at once. */
  isDue(now: number, cause = ''): boolean {
    return now - (this.#causes?.get(cause)?.reportedMs ?? -Infinity) >= this.#intervalMs;
  }

  /** Counts a case. Returns the number of cases to report now, or 0 if it is too early. */
  add(now: number, cause = ''): number {
    const known = (this.#causes ??= new BoundedMap(this.#causesMax)).get(cause);
    if (known !== undefined && !this.isDue(now, cause)) {
      known.unreported++;
      return 0;
    }
    this.#causes.set(cause, { reportedMs: now, unreported: 0 });
    return (known?.unreported ?? 0) + 1;
  }

  /** Like `add`, for a limit without an interval. */
  isFirst(cause = ''): boolean {
    return this.add(0, cause) > 0;
  }

  /** The problem is over, so its next case is reported at once. */
  clear(): void {
    this.#causes = undefined;
  }
}

/** A problem has few causes, unless a program makes up their names. */
const CAUSES_MAX = 64;

/** Histogram of durations. */
export interface DurationCounts {
  count: number;
  sumMs: number;
  /**
   * Each bucket counts durations above the previous `maxMs`, up to its own. Longer durations appear
   * only in `count`.
   */
  readonly buckets: readonly { readonly maxMs: number; count: number }[];
}

export function newDurationCounts(): DurationCounts {
  return { count: 0, sumMs: 0, buckets: BOUNDS_MS.map((maxMs) => ({ maxMs, count: 0 })) };
}

export function countDuration(counts: DurationCounts, durationMs: number): void {
  counts.count++;
  counts.sumMs += durationMs;
  for (const bucket of counts.buckets) {
    if (durationMs > bucket.maxMs) continue;
    bucket.count++;
    return;
  }
}

/** From a round trip between two processes of one machine to the longest probe period. */
const BOUNDS_MS: readonly number[] = [
  0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000,
];

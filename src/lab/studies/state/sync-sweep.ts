/** Cost of each sync strategy by the number of differences, and the cheapest one for each range. */
import { SyncTrial, type SyncLoad, type SyncResult, type SyncStrategy } from './sync.ts';

/** The numbers 0, 1, 2, 5, 10, … up to `facts`. */
export function differenceGrid(facts: number): number[] {
  const grid = [0];
  for (let scale = 1; scale <= facts; scale *= 10) {
    grid.push(...[scale, 2 * scale, 5 * scale].filter((differences) => differences <= facts));
  }
  return grid;
}

export function sweepSync(
  load: Omit<SyncLoad, 'differences'>,
  strategies: readonly SyncStrategy[],
  differences = differenceGrid(load.facts),
): SyncResult[] {
  return differences.flatMap((count) => {
    const trial = new SyncTrial({ ...load, differences: count });
    return strategies.map((strategy) => trial.run({ strategy }));
  });
}

/** The cheapest strategy at or above this number of differences. */
export interface CheapestFrom {
  readonly differences: number;
  readonly strategy: SyncStrategy;
}

/** The numbers of differences at which the cheapest complete strategy changes. */
export function cheapestFrom(results: readonly SyncResult[]): CheapestFrom[] {
  const cheapest = new Map<number, SyncResult>();
  for (const result of results) {
    const best = cheapest.get(result.differences);
    if (result.complete && (best === undefined || result.bytes < best.bytes)) {
      cheapest.set(result.differences, result);
    }
  }
  const changes: CheapestFrom[] = [];
  for (const [differences, { strategy }] of [...cheapest].sort(([a], [b]) => a - b)) {
    if (changes.at(-1)?.strategy !== strategy) changes.push({ differences, strategy });
  }
  return changes;
}

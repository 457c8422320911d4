import type { Work } from '../../src/sim/cpu/cpu-model.ts';
import type { WorkCounts } from './phases.ts';

export type CostsMs = Readonly<Record<Work, number>>;

export interface Sample {
  /** From the simulator. */
  readonly work: Partial<WorkCounts>;
  /** From real processes. */
  readonly cpuMs: number;
}

/**
 * Finds the costs that predict the samples best, by the sum of squared log ratios.
 *
 * Some kinds of work always come together, so that many solutions are about equally good. A weak
 * penalty, as in ridge regression, picks the one whose proportions are closest to `present`.
 */
export function fitCosts(samples: readonly Sample[], present: CostsMs): CostsMs {
  let best = present;
  // A pattern search, which keeps the costs positive and needs no derivatives.
  for (let step = 0.5; step > STEP_MIN;) {
    const before = best;
    for (const kind of Object.keys(present) as Work[])
      for (const factor of [1 + step, 1 / (1 + step)]) {
        const next = { ...best, [kind]: best[kind] * factor };
        if (errorOf(next, samples, present) < errorOf(best, samples, present)) best = next;
      }
    if (best === before) step /= 2;
  }
  return best;
}

export function cpuMsFor(work: Partial<WorkCounts>, costs: CostsMs): number {
  return sumOf(Object.entries(work).map(([kind, count]) => count * costs[kind as Work]));
}

function errorOf(costs: CostsMs, samples: readonly Sample[], present: CostsMs): number {
  const misses = samples.map(({ work, cpuMs }) => Math.log(cpuMsFor(work, costs) / cpuMs));
  const changes = (Object.keys(costs) as Work[]).map((it) => Math.log(costs[it] / present[it]));
  // A faster or slower machine changes all costs alike, which is free.
  const mean = sumOf(changes) / changes.length;
  return squaresOf(misses) + PENALTY * squaresOf(changes.map((change) => change - mean));
}

function squaresOf(values: readonly number[]): number {
  return sumOf(values.map((value) => value ** 2));
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

/** Doubling one cost weighs as much as missing one sample by 10%, the noise of a real run. */
const PENALTY = 0.02;
const STEP_MIN = 0.0001;

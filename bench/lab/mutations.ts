import { LOCK_MUTATIONS, LOCK_SEEDS_MAX } from '../../test/mutations/lock-mutations.ts';
import { MutatedBuild } from '../../test/mutations/mutate.ts';
import { MUTATIONS } from '../../test/mutations/mutations.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';

const SEEDS = 500;

/** First seed with which the search finds each bug of `test/mutations`. */
export function* mutationSearch({ quick }: BenchOptions): Iterable<Measurement> {
  const seeds = quick ? SEEDS / 10 : SEEDS;
  for (const plant of MUTATIONS) {
    const copy = new MutatedBuild(process.cwd(), plant);
    try {
      const found = copy.search(seeds);
      yield {
        what: plant.what,
        on: `seeds 1–${seeds} of the search`,
        measured:
          found === undefined ? 'not found' : `seed ${found.seed}: ${found.violation.checker}`,
        target: `within ${SEEDS} seeds`,
        met: found !== undefined,
      };
    } finally {
      copy.remove();
    }
  }
}

/** The same for the bugs of locks. */
export function* lockMutationSearch({ quick }: BenchOptions): Iterable<Measurement> {
  const seeds = quick ? LOCK_SEEDS_MAX / 10 : LOCK_SEEDS_MAX;
  for (const plant of LOCK_MUTATIONS) {
    const copy = new MutatedBuild(process.cwd(), plant);
    try {
      const found = copy.searchLocks(plant, 1, seeds);
      yield {
        what: plant.what,
        on: `seeds 1–${seeds} of the kind ${plant.kind}`,
        measured: found ? `seed ${found.seed}: ${found.violation?.checker}` : 'not found',
        target: `within ${LOCK_SEEDS_MAX} seeds`,
        met: found !== undefined,
      };
    } finally {
      copy.remove();
    }
  }
}

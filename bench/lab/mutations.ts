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

/** Costs of this build beside those of the last release, each with its own compiled files. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { LAST_RELEASE } from '../../test/released/build.ts';
import { inFreshProcess } from '../support/fresh-process.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { comparePairs, NO_RELEASE } from './pairs.ts';
import type { Costs, LoadName } from './released-peer.ts';

const RATIO_MAX = 1.05;

export function* released({ quick, rounds }: BenchOptions): Iterable<Measurement> {
  if (!LAST_RELEASE.isIn(process.cwd())) {
    yield NO_RELEASE;
    return;
  }
  const inBoth = (path: string) => ({
    now: join(process.cwd(), 'dist', path),
    old: join(LAST_RELEASE.build(process.cwd()), 'dist', path),
  });
  const library = inBoth('bundle/entries/hearsay.js');
  const lab = inBoth('lab/designs/trial.js'); // No import path exports it.
  // Single pairs differ by a quarter on a shared machine.
  const pairs = (count: number): number => rounds ?? (quick ? 2 : count);
  yield* compare('a new process', pairs(61), library, 'import-peer');
  yield* compare('1,000 simulated nodes', pairs(31), lab, 'released-peer', 'simulator', 1000);
  yield* compare('100 simulated nodes', 1, lab, 'released-peer', 'detection', 100);
  yield* compare('10 encrypted live nodes', pairs(9), library, 'released-peer', 'live', 10);
  yield* compare('50 encrypted live nodes', pairs(41), library, 'released-peer', 'joins', 50);
}

/** Runs a script of this folder with the file of each build, `times` times with a new seed. */
function* compare(
  on: string,
  times: number,
  files: { readonly now: string; readonly old: string },
  script: string,
  ...load: [] | [name: LoadName, nodes: number]
): Iterable<Measurement> {
  const run = (file: string, seed: number) =>
    inFreshProcess(`released/${script}.js`, pathToFileURL(file).href, ...load, seed) as Costs;
  yield* comparePairs(on, times, RATIO_MAX, (build, seed) => run(files[build], seed));
}

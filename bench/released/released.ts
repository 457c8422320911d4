/** Costs of this build beside those of the last release, each with the files of its package. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { median, sorted } from '../../src/entries/lab.ts';
import { LAST_RELEASE } from '../../test/released/build.ts';
import { SYSTEMS } from '../load/systems/systems.ts';
import { inFreshProcess } from '../support/fresh-process.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import type { Costs, LoadName } from './released-peer.ts';

const RATIO_MAX = 1.05;

export function* released({ quick, rounds }: BenchOptions): Iterable<Measurement> {
  if (!LAST_RELEASE.isIn(process.cwd())) {
    const measured = 'not measured: run `git fetch --unshallow`';
    yield { what: 'comparison with the release', on: 'a clone without it', measured, target: '–' };
    return;
  }
  const now = join(process.cwd(), 'dist', 'bundle', 'entries');
  const old = join(LAST_RELEASE.build(process.cwd()), 'dist', 'bundle', 'entries');
  const library = { now: join(now, 'hearsay.js'), old: join(old, 'hearsay.js') };
  const lab = { now: join(now, 'lab.js'), old: join(old, 'lab.js') };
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
  // The order alternates, because the load of the machine drifts.
  const pairs = Array.from({ length: times }, (_, i) =>
    i % 2 === 0
      ? { now: run(files.now, i + 1), old: run(files.old, i + 1) }
      : { old: run(files.old, i + 1), now: run(files.now, i + 1) },
  );
  for (const what of Object.keys(pairs[0]!.now)) {
    const text = (build: 'now' | 'old'): string => {
      const value = median(sorted(pairs.map((pair) => pair[build][what]!)));
      return value.toLocaleString('en', { maximumSignificantDigits: 3 });
    };
    const ratios = sorted(pairs.map(({ now, old }) => now[what]! / old[what]!));
    const range = `${ratios[0]!.toFixed(2)} … ${ratios.at(-1)!.toFixed(2)}`;
    const medians = `${text('now')}; ${SYSTEMS.released.title} ${text('old')}`;
    yield {
      what,
      on: times === 1 ? on : `${on}; ${times} pairs: ${range} ×`,
      measured: `${median(ratios).toFixed(3)} × (${medians})`,
      target: `≤ ${RATIO_MAX} ×`,
      met: median(ratios) <= RATIO_MAX,
    };
  }
}

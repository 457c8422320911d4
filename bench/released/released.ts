/** Costs of this build beside those of the released one, each with the files of its package. */
import { join } from 'node:path';
import { median, sorted } from '../../src/entries/lab.ts';
import { buildReleased, hasReleasedCommit } from '../../test/released/build.ts';
import { inFreshProcess } from '../support/fresh-process.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import type { Costs, LoadName } from './released-peer.ts';

const RATIO_MAX = 1.05;
/** Single pairs differ by a quarter on a shared machine. */
const PAIRS = 21;

export function* released({ quick }: BenchOptions): Iterable<Measurement> {
  if (!hasReleasedCommit(process.cwd())) {
    const measured = 'not measured: run `git fetch --unshallow`';
    yield { what: 'comparison with the release', on: 'a clone without it', measured, target: '–' };
    return;
  }
  yield* compare('simulator', 1000, quick ? 2 : PAIRS);
  yield* compare('detection', 100, 1);
  if (!quick) yield* compare('detection', 500, 1);
  yield* compare('live', 10, quick ? 2 : PAIRS);
}

function* compare(load: LoadName, nodes: number, times: number): Iterable<Measurement> {
  const run = (dist: string) =>
    inFreshProcess('released/released-peer.js', dist, load, nodes) as Costs;
  const nowDist = join(process.cwd(), 'dist', 'bundle');
  const oldDist = join(buildReleased(process.cwd()), '..', '..');
  // The order alternates, because the load of the machine drifts.
  const pairs = Array.from({ length: times }, (_, i) =>
    i % 2 === 0
      ? { now: run(nowDist), old: run(oldDist) }
      : { old: run(oldDist), now: run(nowDist) },
  );
  const cluster = `${nodes} ${load === 'live' ? 'encrypted live' : 'simulated'} nodes`;
  for (const what of Object.keys(pairs[0]!.now)) {
    const text = (build: 'now' | 'old'): string => {
      const value = median(sorted(pairs.map((pair) => pair[build][what]!)));
      return value.toLocaleString('en', { maximumSignificantDigits: 3 });
    };
    const ratios = sorted(pairs.map(({ now, old }) => now[what]! / old[what]!));
    const range = `${ratios[0]!.toFixed(2)} … ${ratios.at(-1)!.toFixed(2)}`;
    yield {
      what,
      on: times === 1 ? cluster : `${cluster}; ${times} pairs: ${range} ×`,
      measured: `${median(ratios).toFixed(3)} × (${text('now')}; released ${text('old')})`,
      target: `≤ ${RATIO_MAX} ×`,
      met: median(ratios) <= RATIO_MAX,
    };
  }
}

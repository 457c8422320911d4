import { median, sorted, joinStorm } from '../../src/entries/lab.ts';
import { seconds, seeds, type BenchOptions, type Measurement } from '../support/measurement.ts';

export function* joinStorms(options: BenchOptions): Iterable<Measurement> {
  yield joins(200, 5000, options);
  yield joins(500, 8000, options);
}

function joins(nodes: number, limitMs: number, options: BenchOptions): Measurement {
  const times = sorted(
    seeds(10, options).map(
      (seed) => joinStorm({ design: 'hearsay', nodes, seed }).agreedMs ?? Infinity,
    ),
  );
  const worst = times.at(-1)!;
  return {
    what: `${nodes} nodes join within 10 ms through one seed: until all agree, worst and median`,
    on: `simulated, ${times.length} seeds`,
    measured: `${seconds(worst)}, ${seconds(median(times))}`,
    target: `≤ ${seconds(limitMs, 0)}`,
    met: worst <= limitMs,
  };
}

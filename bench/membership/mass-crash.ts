import { detect, median, sorted } from '../../src/entries/lab.ts';
import { seconds, seeds, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** Many members crash within a second. */
export function* massCrash(options: BenchOptions): Iterable<Measurement> {
  for (const powerOff of [false, true]) {
    yield crash({ nodes: 20, crash: 18, powerOff, runs: 20, worstMs: 15_000 }, options);
    yield crash({ nodes: 100, crash: 98, powerOff, runs: 20, worstMs: 15_000 }, options);
    // Without refused connections, a suspicion of one member lasts for 10.8 s.
    const worstMs = powerOff ? 20_000 : 10_000;
    yield crash({ nodes: 500, crash: 125, powerOff, runs: 5, worstMs }, options);
  }
}

interface MassCrash {
  readonly nodes: number;
  readonly crash: number;
  readonly powerOff: boolean;
  readonly runs: number;
  readonly worstMs: number;
}

function crash(given: MassCrash, options: BenchOptions): Measurement {
  const { nodes, crash, powerOff, runs, worstMs } = given;
  const times = sorted(
    seeds(runs, options).map((seed) => {
      const result = detect({ design: 'hearsay', nodes, crash, powerOff, loss: 0, seed });
      return result.allDeadMs ?? Infinity;
    }),
  );
  const worst = times.at(-1)!;
  const how = powerOff ? 'power failures' : 'process crashes';
  return {
    what: `${how} at once: until all survivors know, worst and median`,
    on: `${crash} of ${nodes} members within 1 s, ${times.length} runs`,
    measured: `${seconds(worst)}, ${seconds(median(times))}`,
    target: `≤ ${worstMs / 1000} s`,
    met: worst <= worstMs,
  };
}

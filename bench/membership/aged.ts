/** What its age costs a simulated cluster: a new one beside one that has had a busy day. */
import { BUSY_DAY, type History } from '../../src/lab/designs/hearsay/hearsay-history.ts';
import { agedCluster } from '../../test/membership/aged-cluster.ts';
import { rounded } from '../load/rounds.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';

const SLOWEST_CRASH = 'slowest of five crashes, ms';

export function* aged({ members, quick }: BenchOptions): Iterable<Measurement> {
  for (const size of members ?? (quick ? [2] : [2, 5, 50])) {
    const fresh = measure(size, { tombstones: 0, crashed: 0, keys: 0 });
    for (const [what, figure] of Object.entries(measure(size, BUSY_DAY))) {
      const goal =
        what === SLOWEST_CRASH ? { target: '≤ 1,000', met: figure <= 1000 } : { target: '–' };
      yield {
        what,
        on: `${size} members`,
        measured: `new: ${rounded(fresh[what]!)}; old: ${rounded(figure)}`,
        ...goal,
      };
    }
  }
}

function measure(size: number, history: History): Record<string, number> {
  const { crash, join, simulation } = agedCluster(size, history);
  const costOf = (run: () => unknown) => {
    const [bytes, fromMs, startMs] = [
      simulation.counters.bytes,
      simulation.elapsedMs,
      performance.now(),
    ];
    run();
    return {
      kB: (simulation.counters.bytes - bytes) / 1000,
      ms: simulation.elapsedMs - fromMs,
      cpuMs: performance.now() - startMs,
    };
  };
  const idle = costOf(() => simulation.run(600_000));
  const rounds = Array.from({ length: 5 }, () => {
    const round = { crashMs: crash(), ...costOf(join) };
    simulation.run(10_000);
    return round;
  });
  return {
    [SLOWEST_CRASH]: Math.max(...rounds.map(({ crashMs }) => crashMs)),
    'a join, simulated ms': rounds[2]!.ms,
    'a join, kB': rounds[2]!.kB,
    'a join, ms of computing': rounds[2]!.cpuMs,
    'an idle minute per member, kB': idle.kB / 10 / size,
    'an idle minute per member, ms of computing': idle.cpuMs / 10 / size,
  };
}

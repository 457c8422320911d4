/** Savings and costs of the option `adaptivePace`, simulated. */
import { median, sorted } from '../../src/lab/statistics.ts';
import { LargeCluster } from '../../test/membership/large-cluster.ts';
import { count, lossText, type BenchOptions, type Measurement } from '../support/measurement.ts';

export function* adaptive({ quick }: BenchOptions): Generator<Measurement> {
  for (const nodes of quick ? [100] : [100, 1000]) {
    const [adapted, fixed] = [measure(nodes, true), measure(nodes, false)];
    for (const [what, value] of Object.entries(adapted)) {
      const other = fixed[what]!;
      yield {
        what,
        on: `${count(nodes)} nodes, ${lossText(LOSS)}: adaptive, fixed`,
        measured: `${count(value)}, ${count(other)}: ${(value / other).toFixed(2)} ×`,
        target: '',
      };
    }
  }
}

function measure(nodes: number, adaptivePace: boolean): Record<string, number> {
  const cluster = new LargeCluster(nodes, { loss: LOSS, config: { adaptivePace } });
  const { simulation } = cluster;
  const bytesPerSecond = (run: () => void): number => {
    const [before, fromMs] = [simulation.counters.bytes, simulation.elapsedMs];
    run();
    return (simulation.counters.bytes - before) / nodes / ((simulation.elapsedMs - fromMs) / 1000);
  };
  const idle = bytesPerSecond(() => simulation.run(180_000));
  const times: number[] = [];
  const busy = bytesPerSecond(() => {
    for (const host of simulation.hosts.slice(0, 60)) {
      host.call((protocol, env) => protocol.setTags(env, { version: '2' }));
      times.push(cluster.timeOf('member-updated', nodes - 1));
      simulation.run(Math.max(0, 4000 - times.at(-1)!));
    }
  });
  return {
    'idle: B/s of a node': idle,
    'a tag changes every 4 s: B/s of a node': busy,
    'until all know the tag: median, ms': median(sorted(times)),
    'until all know the tag: slowest of 60, ms': Math.max(...times),
  };
}

/** Some loss, because spare copies matter only then. */
const LOSS = 0.01;

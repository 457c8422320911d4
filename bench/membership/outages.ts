/** Half of a simulated cluster loses power. */
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { settledCluster, type Tuning } from '../../test/membership/lost-machine.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

const CASES: readonly { nodes: number; seeds: number; tuning: Tuning; text?: string }[] = [
  { nodes: 100, seeds: 5, tuning: {} },
  { nodes: 1000, seeds: 5, tuning: {} },
  { nodes: 1000, seeds: 5, tuning: { lostAfterMs: 5000 }, text: ', lostAfterMs 5 s' },
  { nodes: 10_000, seeds: 1, tuning: {} },
];

export function* outages({ quick }: BenchOptions): Iterable<Measurement> {
  for (const { nodes: size, seeds, text = '', tuning } of CASES) {
    const nodes = quick ? size / 2 : size;
    const runs = Array.from({ length: quick ? 1 : seeds }, (_, i) => outage(nodes, tuning, i + 1));
    const middle = (key: keyof Outage): number => median(sorted(runs.map((run) => run[key])));
    const falseDeaths = runs.reduce((sum, run) => sum + run.falseDeaths, 0);
    const columns = [
      `all suspect: ${seconds(middle('suspectMs'), 1)}`,
      `all dead: ${seconds(middle('deadMs'), 1)}`,
      `sent: ${count(Math.round(middle('bytes') / 1000))} kB`,
      `updates: ${count(Math.round(middle('updates')))}`,
      `false failures: ${count(falseDeaths)}`,
    ];
    yield {
      what: `half of ${count(nodes)}${text}`,
      on: `${runs.length} seeds`,
      measured: columns.join('; '),
      target: 'under 100 updates, no false failure',
      met: middle('updates') < 100 && falseDeaths === 0,
    };
  }
}

/** Costs are per survivor, and include the 4 s after the last death. */
type Outage = Record<'suspectMs' | 'deadMs' | 'bytes' | 'updates' | 'falseDeaths', number>;

function outage(nodes: number, tuning: Tuning, seed: number): Outage {
  const cluster = settledCluster(nodes, tuning, seed);
  const { names, simulation } = cluster;
  const lost = new Set(names.slice(nodes / 2));
  const pairs = lost.size * (nodes - lost.size);
  const [fromMs, bytesBefore] = [simulation.elapsedMs, simulation.counters.bytes];
  const result = { suspectMs: Infinity, deadMs: Infinity, falseDeaths: 0 };
  let [suspicions, deaths] = [0, 0];
  simulation.on((_host, event) => {
    const ms = simulation.elapsedMs - fromMs;
    if (event.type === 'member-suspected' && !event.again && lost.has(event.member.name)) {
      if (++suspicions === pairs) result.suspectMs = ms;
    } else if (event.type === 'member-failed') {
      if (!lost.has(event.member.name)) result.falseDeaths++;
      else if (++deaths === pairs) result.deadMs = ms;
    }
  });
  for (const node of lost) simulation.apply({ type: 'power-off', node });
  simulation.runUntil(() => deaths === pairs, 120_000);
  simulation.run(4000);
  const { running } = cluster;
  const updates = running.reduce((sum, { protocol }) => sum + protocol.counts.updates.received, 0);
  const bytes = (simulation.counters.bytes - bytesBefore) / running.length;
  return { ...result, bytes, updates: updates / running.length };
}

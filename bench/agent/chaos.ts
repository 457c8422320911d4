import { chaos as run, QUIET_MS_MAX } from '../../test/agent/chaos/chaos.ts';
import { seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** Agents in processes that are killed and paused. */
export async function* chaos({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const [rounds, roundMs] = quick ? [2, 30_000] : [5, 180_000];
  const say = (line: string): void => void process.stderr.write(`  ${line}\n`);
  const report = await run({ agents: 20, seed: 1, rounds, roundMs, handles: true, say });
  const on = `20 processes, ${report.faults} faults in ${rounds} × ${seconds(roundMs, 0)}`;
  const wrong = report.settled.filter((took) => typeof took !== 'number');
  const worst = Math.max(...report.settled.map((took) => Number(took)));
  yield {
    what: 'agents killed, paused and restarted at random: until all agree, worst round',
    on,
    measured: wrong.length > 0 ? `${wrong.length} rounds never` : seconds(worst),
    target: `≤ ${seconds(QUIET_MS_MAX, 0)}`,
    met: wrong.length === 0,
  };
  const { handlesBefore, handlesAfter, rssSlopes } = report;
  yield {
    what: 'open descriptors of the other agents, before and after',
    on,
    measured: [handlesBefore, handlesAfter].map((all) => [...new Set(all)].join(' ')).join(' → '),
    target: 'equal',
    met: String(handlesBefore) === String(handlesAfter),
  };
  const slope = rssSlopes[rssSlopes.length >> 1] ?? Number.NaN;
  yield {
    what: 'memory growth (RSS) of the other agents in ten minutes, median',
    on: `${on}, without the first third`,
    measured: `${megabytes(slope)} MB (${rssSlopes.map(megabytes).join(', ')})`,
    target: '< 1 MB',
    met: quick ? undefined : slope < MEGABYTE,
  };
}

const MEGABYTE = 2 ** 20;

function megabytes(bytes: number): string {
  return (bytes / MEGABYTE).toFixed(2);
}

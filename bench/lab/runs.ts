/** Many runs of a scenario, and one of a large cluster: time of the whole process. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median, sorted } from '../../src/entries/lab.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

const CHECKS = [
  { type: 'completeness', boundMs: '30s' },
  { type: 'accuracy', graceMs: '30s' },
  { type: 'convergence', boundMs: '30s' },
  { type: 'no-resurrection' },
  { type: 'no-ghosts' },
];

export function* scenarioRuns(options: BenchOptions): Iterable<Measurement> {
  yield measure(options, { nodes: 100, runs: 100, checks: [] });
  yield measure(options, { nodes: 1000, runs: 1, checks: CHECKS });
}

interface RunLoad {
  readonly nodes: number;
  readonly runs: number;
  readonly checks: readonly object[];
}

function measure({ quick }: BenchOptions, load: RunLoad): Measurement {
  const { checks, nodes, runs } = load;
  const repeats = quick ? 1 : 3;
  const times = Array.from({ length: repeats }, () => processMs(load));
  const ms = median(sorted(times));
  return {
    what: 'hearsay sim run: whole process',
    on: `${runs} × N = ${count(nodes)}, 60 s, a crash, 5 % loss, ${checks.length} checks`,
    measured: seconds(ms, 1),
    target: '≤ 30 s',
    met: ms <= 30_000,
  };
}

function processMs({ checks, nodes, runs }: RunLoad): number {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-bench-'));
  const file = join(folder, 'crash.json');
  const timeline = [{ atMs: '20s', type: 'crash', node: 'n3' }];
  const network = { loss: 0.05 };
  writeFileSync(file, JSON.stringify({ nodes, network, timeline, untilMs: '60s', checks }));
  const main = join(process.cwd(), 'dist', 'cli', 'main.js');
  const begunMs = performance.now();
  const { status, stderr } = spawnSync(
    process.execPath,
    [main, 'sim', 'run', file, '--runs', `${runs}`, '--json'],
    { encoding: 'utf8', maxBuffer: 2 ** 28 },
  );
  const ms = performance.now() - begunMs;
  rmSync(folder, { recursive: true });
  if (status !== 0) throw new Error(`hearsay sim run failed: ${stderr}`);
  return ms;
}

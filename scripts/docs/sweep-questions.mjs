// The questions of docs/lab/predict.md that a sweep answers: its command, headline and chart.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { main, run } from './command-output.mjs';
import { terminal } from './table.mjs';

/** The lines of each command. */
const SWEEPS = {
  churn: [
    'sim sweep examples/scenarios/churn.yaml --design hearsay,serf,heartbeat',
    '--nodes 100,300,1000,10000 --vary timeline.0.rate=30/min',
    '--measure staleMembers --max-run-time 2min --runs 1',
  ],
  bandwidth: [
    'sim sweep examples/sweep/bandwidth.yaml --fanout 1,2,3,4,6,8,12,16 --runs 10',
    '--vary network.bandwidth.bitsPerSecond=150000,300000,1000000',
  ],
};

const results = new Map();

/** The command and its output up to the table. */
export function sweepHeadline(name) {
  const [headline] = resultOf(name).text.split('\n\n');
  return terminal(`$ hearsay ${SWEEPS[name].join(' \\\n    ')} --chart ${name}.svg\n${headline}\n`);
}

export function sweepPicture(name) {
  return `${resultOf(name).chart}\n`;
}

function resultOf(name) {
  if (!results.has(name)) results.set(name, sweep(SWEEPS[name].join(' ')));
  return results.get(name);
}

function sweep(line) {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  const file = join(folder, 'chart.svg');
  try {
    const { status, stderr, stdout } = run(
      [main, ...line.split(' '), '--chart', file],
      process.env,
    );
    if (status !== 0) throw new Error(`hearsay ${line}: ${stderr}`);
    return { text: stdout, chart: readFileSync(file, 'utf8') };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

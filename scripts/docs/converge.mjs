// The classic experiment: rounds until every node knows every node.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from './command-output.mjs';
import { compiled } from './files.mjs';
import { table } from './table.mjs';

export const CLASSIC = 'sim converge --classic';

const ASSUMPTIONS = {
  'none: push, two peers, all tables complete': {},
  pull: { mode: 'pull' },
  'push-pull': { mode: 'push-pull' },
  'start from one shared seed node': { peers: undefined },
  'start with ten peers': { peers: 10 },
  'converged when half of the tables are complete': { completeMin: 50 },
  'one contact per round instead of three': { fanout: 1 },
};

/** Mean rounds of 100 agents, with one assumption changed in each row. */
export async function assumptionsTable() {
  const { convergeRounds } = await compiled('lab/studies/membership/converge-rounds.js');
  const { mean } = await compiled('lab/basics/statistics.js');
  const classic = { mode: 'push', nodes: 100, fanout: 3, loss: 0, peers: 2 };
  const rounds = (change) =>
    mean(
      Array.from(
        { length: 100 },
        (_, i) => convergeRounds({ ...classic, ...change, seed: i + 1 }).rounds,
      ),
    ).toFixed(1);
  const rows = Object.entries(ASSUMPTIONS).map(([name, change]) => [
    name,
    rounds(change),
    rounds({ ...change, isInStep: true }),
  ]);
  return table(['change', 'independent timers', 'synchronous'], rows, {
    right: [false, true, true],
  });
}

export function convergePicture(line) {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  try {
    command(line, '--chart', join(folder, 'chart.svg'));
    return `${readFileSync(join(folder, 'chart.svg'), 'utf8')}\n`;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A user's `--design` files, scenarios and saved runs mean the same as in the releases. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { scratch } from '../support/sim-command.ts';
import { RELEASE_0_4, RELEASE_0_5 } from './build.ts';
import { requireRelease } from './required-release.ts';

const PROGRAM = 'dist/cli/main.js';
const FILES: Readonly<Record<string, string>> = {
  'cities.csv': 'source,target,km\noslo,paris,1340\nparis,são paulo,9400\nparis,北京,8220\n',
  'line.yaml': `nodes: 4
topology: [[0, 1], [1, 2], [2, 3]]
untilMs: 5000
timeline: [{ atMs: 0, type: partition, groups: [[n0]] }]`,
};

requireRelease(RELEASE_0_4);
requireRelease(RELEASE_0_5);

function sim(program: string, design: string, ...words: string[]) {
  const args = [program, 'sim', ...words, '--json', '--design', `examples/gossip/${design}.mjs`];
  const { status, stdout } = spawnSync(process.execPath, args);
  return { status, json: JSON.parse(String(stdout)) };
}

test.for([
  { release: RELEASE_0_4, design: 'exercises/1-forget' },
  { release: RELEASE_0_4, design: 'exercises/2-count' },
  { release: RELEASE_0_4, design: 'exercises/5-version' },
  { release: RELEASE_0_5, design: 'average', flags: ['--topology', 'line', '--faults', 'loss'] },
])(
  'a run of $design saved by $release.commit has the same trace',
  ({ release, design, flags = [] }) => {
    const search = sim(release.program(), design, 'search', ...flags, '--out', scratch()(''));
    const [{ file, violation }] = search.json.found;
    expect(sim(PROGRAM, design, 'replay', file).json).toMatchObject({
      isSame: true,
      outcome: { violations: [violation] },
    });
  },
);

test.for([
  ['flood', 'run --topology cities.csv --rounds 20 --rate 2 --latency 50ms --runs 1'],
  ['average', 'run line.yaml --runs 1'],
  ['flood', 'search --seeds 2 --topology tree --nodes 5 --faults pause --settle 20s --strict'],
] as const)('%s: sim %s has the exit code, results and columns of 0.5', ([design, line]) => {
  const outputOf = (program: string) => {
    const path = scratch();
    const words = line.split(' ').map((word) => (word in FILES ? path(word, FILES[word]) : word));
    const { status, json } = sim(program, design, ...words, '--csv', path('a.csv'));
    if ('seconds' in json) json.seconds = 0; // Real time.
    return { status, json, head: readFileSync(path('a.csv'), 'utf8').split('\n')[0]! };
  };
  const [released, now] = [outputOf(RELEASE_0_5.program()), outputOf(PROGRAM)];
  expect({ ...now, head: now.head.slice(0, released.head.length) }).toMatchObject(released);
});

/** A user's `--design` files, scenarios and saved runs mean the same as in the last release. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { scratch } from '../support/sim-command.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const PROGRAM = 'dist/cli/main.js';
const FILES: Readonly<Record<string, string>> = {
  'cities.csv': 'source,target,km\noslo,paris,1340\nparis,são paulo,9400\nparis,北京,8220\n',
  'routes.csv': 'id,km,source,target\n1,1340,oslo,paris\n2,9400,paris,rome\n3,8220,paris,北京\n',
  'weights.txt': 'a b 0.5\nb c 2\nc a 1\nx y 3\n',
  'line.yaml': `nodes: 4
topology: [[0, 1], [1, 2], [2, 3]]
untilMs: 5000
timeline: [{ atMs: 0, type: partition, groups: [[n0]] }]`,
  'checks.yaml': `design: hearsay
nodes: 5
untilMs: 30000
timeline: [{ atMs: 15000, type: crash, node: n3 }]
checks: [{ type: no-false-failure }, { type: watched-crash, boundMs: 10000 }]`,
};

requireRelease();

function sim(program: string, design: string, ...words: string[]) {
  const args = [program, 'sim', ...words, '--json', '--design', `examples/gossip/${design}.mjs`];
  const { status, stdout } = spawnSync(process.execPath, args);
  return { status, json: JSON.parse(String(stdout)) };
}

test.for([
  { design: 'exercises/1-forget' },
  { design: 'exercises/2-count' },
  { design: 'exercises/5-version' },
  { design: 'average', flags: ['--topology', 'line', '--faults', 'loss'] },
])('a run of $design saved by the last release has the same trace', ({ design, flags = [] }) => {
  const search = sim(LAST_RELEASE.program(), design, 'search', ...flags, '--out', scratch()(''));
  const [{ file, violation }] = search.json.found;
  expect(sim(PROGRAM, design, 'replay', file).json).toMatchObject({
    isSame: true,
    outcome: { violations: [violation] },
  });
});

test.for([
  ['flood', 'run --topology cities.csv --rounds 20 --rate 2 --latency 50ms --runs 1'],
  ['average', 'run line.yaml --runs 1'],
  ['flood', 'search --seeds 2 --topology tree --nodes 5 --faults pause --settle 20s --strict'],
  ['average', 'converge --topology line,full --nodes 4 --runs 1 --workers 1'],
  ['average', 'converge --goal done --topology line --nodes 30 --max-rounds 2 --runs 1'],
  ['flood', 'run --topology routes.csv --rounds 20 --runs 1'],
  ['flood', 'run --topology weights.txt --largest-component --ignore-weights --rounds 3 --runs 1'],
] as const)('%s: sim %s has the same exit code, results and columns', ([design, line]) => {
  expectSameOutput(design, line);
});

test('a scenario with checks still runs them', () => {
  const args = [
    'sim',
    'run',
    scratch()('checks.yaml', FILES['checks.yaml']),
    '--runs',
    '1',
    '--json',
  ];
  const [released, now] = [LAST_RELEASE.program(), PROGRAM].map((program) => {
    const { status, stdout } = spawnSync(process.execPath, [program, ...args]);
    const [{ checked, violations }] = JSON.parse(String(stdout));
    return { status, checked, violations };
  });
  expect(now).toEqual(released);
});

function expectSameOutput(design: string, line: string): void {
  const outputOf = (program: string) => {
    const path = scratch();
    const words = line.split(' ').map((word) => (word in FILES ? path(word, FILES[word]) : word));
    const { status, json } = sim(program, design, ...words, '--csv', path('a.csv'));
    if ('seconds' in json) json.seconds = 0; // Real time.
    return { status, json, head: readFileSync(path('a.csv'), 'utf8').split('\n')[0]! };
  };
  const [released, now] = [outputOf(LAST_RELEASE.program()), outputOf(PROGRAM)];
  expect({ ...now, head: now.head.slice(0, released.head.length) }).toMatchObject(released);
}

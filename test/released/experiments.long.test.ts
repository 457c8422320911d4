/** Experiments keep their released rows, keys and columns. New columns come last. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hearsay, scratch } from '../support/sim-command.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

requireRelease();

const SETTINGS = new Set([
  ...'nodes fanout loss seed runs crash clusters facts design mode strategy stop'.split(' '),
  ...'zones failed cutOff failedMasters'.split(' '),
]);

type Run = (...words: string[]) => Promise<{ readonly out: string }>;

function spawning(program: string): Run {
  return async (...words) => ({ out: String(execFileSync(process.execPath, [program, ...words])) });
}

/** Blanks the measured values, which change when a protocol does. */
async function outputOf(run: Run, line: string) {
  const file = scratch()('a.csv');
  const { out } = await run('sim', ...line.split(' '), '--json', '--csv', file);
  const json = JSON.parse(out, (key, value) =>
    SETTINGS.has(key) || value instanceof Object ? value : null,
  );
  const [head = '', ...rows] = readFileSync(file, 'utf8').split('\n');
  return { json, head, rows: rows.length };
}

async function expectSameShape(line: string): Promise<void> {
  const released = await outputOf(spawning(LAST_RELEASE.program()), line);
  // Only a design file needs a process of its own.
  const now = await outputOf(line.includes('.mjs') ? spawning('dist/cli/main.js') : hearsay, line);
  expect({ ...now, head: now.head.slice(0, released.head.length) }).toMatchObject(released);
}

test.for([
  'converge --runs 1 --mode pull --loss 0 --engine model',
  'converge --nodes 5,10 --mode push --runs 2',
  'converge --nodes 6 --fanout 1,2 --mode push,pull --loss 0,0.2 --runs 2 --seed 4',
  'converge --nodes 5 --design cassandra --mode push --fanout 2,3 --runs 1',
  'converge --classic --nodes 5,10 --runs 2',
  'converge --classic --nodes 6 --fanout 2 --mode push,pull --loss 0,0.1 --runs 1',
  'converge --nodes 5 --design examples/gossip/heartbeat.mjs',
  'detect --nodes 5',
  'detect --nodes 4,5 --loss 0,5% --runs 2',
  'rumor --runs 3',
  'rumor --nodes 20,50 --fanout 1,2 --loss 0,0.1 --runs 2',
  'exchange --nodes 3,4 --loss 0,0.1 --runs 1',
  'aggregate --rounds 2 --runs 2',
  'clusters --nodes 6 --clusters 1,2,20',
  'fabric --nodes 4,5 --runs 1',
  'quorum --nodes 3 --runs 1',
  'redis --runs 1 --timeout 1s --loss 0,0.01',
  'sync --facts 20 --runs 2',
  'sync --facts 20 --strategy rateless --free-trips',
  'sync --facts 20 --mode push',
  'compare --vary nodes=4 --vary design=serf --runs 1',
  'burst --nodes 6 --change churn --count 2 --rate 2 --tombstones 10 --crash 1 --crash-after 2s',
  'converge --nodes 5 --design examples/gossip/average.mjs --max-rounds 50 --runs 1',
  'load --nodes 4 --design hearsay --runs 1',
  'zones --nodes 6 --runs 1',
  'converge --nodes 6 --failed 0,30% --mode push-pull --runs 1',
  'rumor --nodes 100 --failed 30% --runs 2',
  'quorum --cut-off 1 --runs 1',
  'redis --timeout 1s --failed-masters 1,2 --runs 1',
  'compare --design akka --nodes 5 --runs 1',
  'tour push-pull --workers 1',
])('sim %s', (line) => expectSameShape(line));

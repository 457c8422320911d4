/** This build merges the `--out` files of the last release, but adds runs only within a version. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { version } from '../../src/live/version.ts';
import { hearsay, scratch } from '../support/sim-command.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

requireRelease();

/** The version only changes when the next release is prepared. */
const isNewVersion = version !== LAST_RELEASE.version;
const linesOf = (file: string): string[] => readFileSync(file, 'utf8').trim().split('\n');

test.for([
  'converge --nodes 5,8 --mode push --engine packets,model --runs 1',
  'detect --nodes 4 --design hearsay,serf --runs 1',
  'rumor --nodes 50 --mode push,pull --runs 2',
  'sweep --design examples/gossip/average.mjs --vary topology=ring,grid --vary nodes=4 --runs 1',
  'burst --nodes 6 --design hearsay,serf --change tags,outage --runs 1',
  'converge --design examples/gossip/average.mjs --goal done --nodes 4,9 --runs 1',
  'load --nodes 4 --design hearsay,heartbeat --runs 1',
  'zones --nodes 6 --zones off,on --runs 1',
  'converge --design hearsay --nodes 6 --failed 0,30% --runs 1',
  'redis --timeout 1s --failed-masters 1,2 --runs 1',
  'quorum --nodes 5 --cut-off 1,2 --runs 1',
])('sim %s', async (line) => {
  const released = (...words: string[]): string =>
    String(execFileSync(process.execPath, [LAST_RELEASE.program(), 'sim', ...words]));
  const path = scratch();
  const words = [...line.split(' '), '--workers', '1'];
  released(...words, '--out', path('all.jsonl'));
  const [head, first, ...others] = linesOf(path('all.jsonl'));
  const shards = [[first], others].map((runs, i) =>
    path(`${i}.jsonl`, [head, ...runs, ''].join('\n')),
  );

  const merge = ['merge', ...shards, '--json', '--csv'];
  const { error, out } = await hearsay('sim', ...merge, path('new.csv'));
  expect(JSON.parse(out)).toMatchObject(JSON.parse(released(...merge, path('old.csv'))));
  expect(error.includes(LAST_RELEASE.version)).toBe(isNewVersion);
  const rows = linesOf(path('old.csv'));
  expect(linesOf(path('new.csv')).map((row, i) => row.slice(0, rows[i]?.length))).toEqual(rows);

  const resume = ['dist/cli/main.js', 'sim', ...words, '--out', shards[0]!, '--resume'];
  const { status, stderr } = spawnSync(process.execPath, resume, { encoding: 'utf8' });
  expect([status, stderr.includes(LAST_RELEASE.version)]).toEqual([
    isNewVersion ? 2 : 0,
    isNewVersion,
  ]);
  const added = isNewVersion ? [] : others.map(() => expect.any(String));
  expect(linesOf(shards[0]!)).toEqual([head, first, ...added]);
});

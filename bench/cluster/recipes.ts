/** The recipes for pm2 and NestJS in real processes, checked on their recorded history. */
import { holdsOf, jobsOf, longestGapMs } from '../../test/recipes/check-history.ts';
import { skippedTicksOf, violationsOf } from '../../test/recipes/check-history.ts';
import type { Entry } from '../../test/recipes/history.ts';
import { extraLogins, nestDeploys } from '../../test/recipes/nest-deploys.ts';
import {
  buildNestProject,
  linesWithHearsay,
  NEST_VERSIONS,
} from '../../test/recipes/nest-project.ts';
import { pm2Deploys } from '../../test/recipes/pm2-deploys.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

export async function* pm2({
  quick,
  rounds = quick ? 1 : 5,
}: BenchOptions): AsyncIterable<Measurement> {
  const { requests, entries } = await pm2Deploys(rounds);
  const on = `pm2, ${rounds} × (reload, 4 → 6 → 1, reload, → 4 processes)`;
  yield none('failed requests, each on a new connection', on, requests.failures, requests.sent);
  yield* promises(entries, on);
  const skipped = skippedTicksOf(entries);
  yield none('jobs skipped', on, skipped, jobsOf(entries).length + skipped.length);
  const gapMs = longestGapMs(holdsOf(entries), 'importer');
  const what = 'longest time without a singleton';
  yield { what, on, measured: seconds(gapMs), target: '' };
}

export async function* nestjs({
  quick,
  rounds = quick ? 1 : 5,
}: BenchOptions): AsyncIterable<Measurement> {
  const lines = linesWithHearsay().length;
  const example = { what: 'lines that name hearsay', on: 'examples/nest' };
  yield { ...example, measured: count(lines), target: '≤ 12', met: lines <= 12 };
  for (const version of NEST_VERSIONS) {
    const report = await nestDeploys(await buildNestProject(version), rounds);
    const { entries, logins } = report;
    const on = `NestJS ${version}, 3 processes, ${rounds} × (pause, kill -9, rolling deploy)`;
    yield none('jobs run twice', on, violationsOf(entries).repeatedJobs, jobsOf(entries).length);
    yield { what: 'jobs skipped', on, measured: count(skippedTicksOf(entries).length), target: '' };
    const measured = count(extraLogins(report).length);
    yield { what: 'requests admitted beyond the limit', on, measured, target: '' };
    yield none(
      'requests admitted beyond the bound',
      on,
      extraLogins(report, LOST_MS),
      logins.length,
    );
  }
}

/** A crash loses the hits of the default `syncMs`. */
const LOST_MS = 100;

function* promises(entries: readonly Entry[], on: string): Iterable<Measurement> {
  const { secondHolders, fallingTokens, repeatedJobs } = violationsOf(entries);
  const grants = holdsOf(entries).length;
  yield none('grants while another process holds the lock', on, secondHolders, grants);
  yield none('grants whose token does not rise', on, fallingTokens, grants);
  yield none('jobs run twice', on, repeatedJobs, jobsOf(entries).length);
}

/** Counts cases that must not occur, and prints the first of them. */
function none(what: string, on: string, found: readonly string[], total: number): Measurement {
  for (const text of found.slice(0, 10)) process.stderr.write(`  ${what}: ${text}\n`);
  const measured = `${count(found.length)} of ${count(total)}`;
  return { what, on, measured, target: '0', met: found.length === 0 && total > 0 };
}

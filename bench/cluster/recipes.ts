/** Locks and jobs in real processes, checked on their recorded history. */
import { cpSync } from 'node:fs';
import { ELECTION, FOUNDING, LockFaults, type PostgresUse } from '../../test/kernel/lock-faults.ts';
import { canCreateNamespaces } from '../../test/kernel/namespace.ts';
import { holdsOf, jobsOf, longestGapMs } from '../../test/recipes/check-history.ts';
import { skippedTicksOf, violationsOf } from '../../test/recipes/check-history.ts';
import type { Entry } from '../../test/recipes/history.ts';
import { Machine } from '../../test/recipes/machine.ts';
import { pm2Deploys } from '../../test/recipes/pm2-deploys.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** The recipe for pm2. */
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

/** Partitions, pauses, SIGKILL and deploys in network namespaces. It needs root and dnsmasq. */
export function lockFaults(options: BenchOptions): AsyncIterable<Measurement> {
  return faultsWith(options, 'DNS up to 7 s stale');
}

/** The same with `postgresReferee`, whose database also crashes and loses its table. */
export function postgresFaults(options: BenchOptions): AsyncIterable<Measurement> {
  return faultsWith(options, 'postgresReferee', { POSTGRES: 'referee' });
}

async function* faultsWith(
  options: BenchOptions,
  source: string,
  use?: PostgresUse,
): AsyncIterable<Measurement> {
  if (!canCreateNamespaces()) throw new Error('lock-faults needs Linux and root');
  const lengthMs = 1000 * (options.seconds ?? (options.quick ? 60 : 600));
  const machine = new Machine();
  const { history } = machine;
  const faults = new LockFaults(machine.home, history, 1);
  try {
    await faults.start(undefined, use);
    await faults.runFor(lengthMs);
    const on = `1 to 10 processes in namespaces, ${source}, ${seconds(lengthMs, 0)}`;
    const counts = (patterns: readonly RegExp[]): string =>
      patterns.map((pattern) => count(history.matching(pattern).length)).join(', ');
    yield* promises(history.entries, on);
    const thrown = history.matching(/^throws/).map(({ text }) => text);
    yield none('processes that end with an error', on, thrown, history.matching(/^starts/).length);
    yield {
      what: 'partitions, pauses, kills, graceful stops',
      on,
      measured: counts([/^fault: .*(cut|split|blackout)/, /SIGSTOP$/, /SIGKILL$/, /SIGTERM$/]),
      target: '',
    };
    const measured = counts([ELECTION, FOUNDING, /could not be renewed/]);
    yield { what: 'leaders, foundings, lost leases', on, measured, target: '' };
    const longest = seconds(Math.max(...faults.recoveriesMs), 1);
    const what = 'longest time from the end of a fault until locks and jobs are granted';
    yield { what, on, measured: longest, target: '' };
  } finally {
    await faults.close();
    cpSync(history.file, KEPT_HISTORY);
    process.stderr.write(`  the history is in ${KEPT_HISTORY}\n`);
    await machine.close();
  }
}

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

const KEPT_HISTORY = '.cache/lock-faults.jsonl';

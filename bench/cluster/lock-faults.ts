/** Locks and jobs of real processes under faults, checked on their recorded history. */
import { cpSync } from 'node:fs';
import { ELECTION, LockFaults } from '../../test/kernel/lock-faults.ts';
import { SITES, type Site, type SiteName } from '../../test/kernel/lock-sites.ts';
import { holdsOf, jobsOf, violationsOf } from '../../test/recipes/check-history.ts';
import type { History } from '../../test/recipes/history.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { withSites } from '../support/with-sites.ts';

interface Run {
  readonly history: History;
  readonly recoveriesMs: readonly number[];
  /** The error that has ended the run early, if any. */
  readonly failures: readonly string[];
}

/** A count of cases that must not occur, and how often they could have. Or only a figure. */
type Cell = readonly [found: readonly string[], total: number] | string;

const ROWS: Readonly<Record<string, (run: Run) => Cell>> = {
  'grants while another process holds the lock': ({ history: { entries } }) => [
    violationsOf(entries).secondHolders,
    holdsOf(entries).length,
  ],
  'grants whose token does not rise': ({ history: { entries } }) => [
    violationsOf(entries).fallingTokens,
    holdsOf(entries).length,
  ],
  'jobs run twice': ({ history: { entries } }) => [
    violationsOf(entries).repeatedJobs,
    jobsOf(entries).length,
  ],
  'processes that end with an error': ({ history }) => [
    history.matching(/^throws/).map(({ text }) => text),
    history.matching(/^starts/).length,
  ],
  'faults after which locks do not return': ({ history, failures }) => [
    failures,
    history.matching(/^fault:/).length,
  ],
  'cuts, outages of the referee': ({ history }) =>
    counts(
      history,
      /^fault: (?!.*referee).*(cut|split|reject|blackout)/,
      /^fault: .*(referee|record)/,
    ),
  'pauses, kills, graceful stops': ({ history }) =>
    counts(history, /SIGSTOP$/, /SIGKILL$/, /SIGTERM$/),
  'leaders, lost leases': ({ history }) => counts(history, ELECTION, /could not be renewed/),
  'longest wait for locks and jobs after a fault': ({ recoveriesMs }) =>
    seconds(Math.max(0, ...recoveriesMs), 1),
};

/** Runs all sites side by side. The result has a column for each. */
export async function* lockFaults(options: BenchOptions): AsyncIterable<Measurement> {
  const { sites = Object.keys(SITES) as SiteName[], quick } = options;
  const lengthMs = 1000 * (options.seconds ?? (quick ? 60 : 600));
  const columns = await withSites(sites, async (site) => runAt(site, lengthMs));
  for (const [row, what] of Object.keys(ROWS).entries()) {
    const cells = columns.map((column) => column[row]!);
    const checks = cells.filter((cell) => typeof cell !== 'string');
    const texts = cells.map((cell) =>
      typeof cell === 'string' ? cell : `${count(cell[0].length)} of ${count(cell[1])}`,
    );
    for (const text of checks.flatMap(([found]) => found.slice(0, 10))) {
      process.stderr.write(`  ${what}: ${text}\n`);
    }
    const isMet = checks.every(([found, total]) => found.length === 0 && total > 0);
    yield {
      what,
      on: `1 to 13 processes in namespaces, ${seconds(lengthMs, 0)}`,
      measured: texts.map((text, i) => `${sites[i]}: ${text}`).join('; '),
      ...(checks.length > 0 ? { target: '0', met: isMet } : { target: '' }),
    };
  }
}

/** A failure at one site leaves the others running, and its history is still checked. */
async function runAt(site: Site, lengthMs: number): Promise<Cell[]> {
  const application = await site.deploy('lock-user.mjs');
  const { history, replicas } = application;
  const faults = new LockFaults(application, 1);
  const failures: string[] = [];
  try {
    await faults.start();
    await faults.runFor(lengthMs);
  } catch (error) {
    failures.push(String(error));
  }
  await replicas.close();
  const kept = `.cache/lock-faults-${site.name.toLowerCase().replace(' ', '-')}.jsonl`;
  cpSync(history.file, kept);
  process.stderr.write(`  the history is in ${kept}\n`);
  const run = { history, recoveriesMs: faults.recoveriesMs, failures };
  return Object.values(ROWS).map((cellOf) => cellOf(run));
}

function counts(history: History, ...patterns: RegExp[]): string {
  return patterns.map((pattern) => count(history.matching(pattern).length)).join(', ');
}

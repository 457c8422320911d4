import { Option, type Command } from 'commander';
import { cheapestFrom, sweepSync } from '../../state/sync-sweep.ts';
import { median, sorted } from '../../statistics.ts';
import { SYNC_STRATEGIES, SyncTrial, type SyncStrategy } from '../../state/sync.ts';
import type { SyncMode } from '../../state/strategies/strategy.ts';
import { integerBetween, exitWithUsageError } from '../../../cli/flags.ts';
import { cheapestText, syncReport, type MeasuredSync } from '../text/sync-text.ts';
import { writeJson, writeText } from '../../../cli/output.ts';
import { addOutputFlags, checkOutputFlags, writeResultFiles } from '../result-files.ts';
import type { OutputFlags } from '../result-files.ts';
import { checkRuns, Forecast } from '../check-cost.ts';
import { Progress } from '../progress.ts';

interface SyncFlags extends OutputFlags {
  readonly strategy: SyncStrategy | 'all';
  readonly mode?: SyncMode;
  readonly facts: number;
  readonly differences: number;
  readonly owners: number;
  readonly freeTrips?: boolean;
  readonly seed: number;
  readonly runs?: number;
}

/** Memory for one entry on both sides. */
const BYTES_PER_FACT = 500;
/** Time for one entry with one strategy. */
const MS_PER_FACT = 0.01;
const FACTS_MAX = 1_000_000;
const OWNERS_MAX = 100_000;
const RUNS_MAX = 10_000;

/** Number of sessions to measure CPU time, limited by their total time. */
const SESSIONS = 20;
const SESSIONS_MS_MAX = 2000;

/** With more entries the comparison by number of differences takes minutes. */
const SWEEP_FACTS_MAX = 20_000;

/** Strategies that hearsay could use. The others imitate other systems. */
const OWN_STRATEGIES = ['rateless', 'three-way', 'digest', 'checksum', 'full'] as const;

const SYNC_HELP = `
"bytes" are all bytes in both directions, without the first copy of each missing
entry: these are the "entry bytes". An entry has 100 B. Each packet, and each 64
kB of a stream, adds 40 B. "memberlist" and "chitchat" use the message sizes of
these systems. "trips" are round trips. Only push-pull makes both sides
"complete": with push or pull, one side learns nothing.

  full       sends all entries
  checksum   sends all entries if a checksum differs
  digest     sends each owner's latest version, then what is newer
  three-way  the same, but answers only with versions that it lacks (Cassandra)
  rateless   sends coded "symbols" until the differences are found (hearsay)

Examples:
  hearsay sim sync                                   all strategies side by side
  hearsay sim sync --differences 1000 --owners 10000
  hearsay sim sync --strategy rateless --differences 1000 --free-trips --json`;

export function registerSync(sim: Command): void {
  const command = addOutputFlags(sim.command('sync'))
    .description('compare strategies to synchronize the data of two nodes')
    .addOption(
      new Option('--strategy <name>', 'strategy to run')
        .choices([...SYNC_STRATEGIES, 'all'])
        .default('all'),
    )
    .addOption(
      new Option('--mode <mode>', 'direction of the transfer (default: push-pull)').choices([
        'push',
        'pull',
        'push-pull',
      ]),
    )
    .option('--facts <f>', 'number of entries on each side', integerBetween(0, FACTS_MAX), 10_000)
    .option(
      '--differences <d>',
      'number of entries that one side lacks, half on each side',
      integerBetween(0, 2 * FACTS_MAX),
      10,
    )
    .option(
      '--owners <n>',
      'number of nodes that own the entries',
      integerBetween(2, OWNERS_MAX),
      100,
    )
    .option('--free-trips', 'rateless: send one symbol in each round trip')
    .option(
      '--seed <s>',
      'seed of the random data',
      integerBetween(0, Number.MAX_SAFE_INTEGER - RUNS_MAX),
      1,
    )
    .option('--runs <r>', 'number of runs, with seeds s, s+1, …', integerBetween(1, RUNS_MAX))
    .option('--json', 'print JSON: one object, or an array with --runs or all strategies')
    .addHelpText('after', SYNC_HELP)
    .action(async (flags: SyncFlags) => {
      checkOutputFlags(command, flags);
      const { differences, facts } = flags;
      if (differences > 2 * facts) {
        exitWithUsageError(
          command,
          '--differences',
          `give at most ${2 * facts}, twice the number of --facts`,
        );
      }

      const results = runAllStrategies(command, flags);
      const report = syncReport(results, flags.lang);
      const single = flags.runs === undefined && flags.strategy !== 'all';
      if (flags.json === true) writeJson(single ? results[0] : results, 2);
      else writeText(report.table + advice(flags));
      const rows = results.map((result) => ({ ...result }));
      await writeResultFiles(command, flags, rows, () => report);
    });
}

function runAllStrategies(command: Command, flags: SyncFlags): MeasuredSync[] {
  const { strategy, mode, facts, differences, owners, freeTrips: isTripFree } = flags;
  const strategies = strategy === 'all' ? SYNC_STRATEGIES : [strategy];
  const runMs = strategies.length * facts * MS_PER_FACT;
  checkRuns(command, [{ bytes: facts * BYTES_PER_FACT }]);
  const forecast = new Forecast(flags.lang, (flags.runs ?? 1) * runMs);
  const results: MeasuredSync[] = [];
  const progress = new Progress(flags.lang, (flags.runs ?? 1) * strategies.length, 'runs');
  for (let run = 0; run < (flags.runs ?? 1); run++) {
    forecast.beginRun(runMs);
    const trial = new SyncTrial({ facts, differences, owners, seed: flags.seed + run });
    for (const candidate of strategies) {
      try {
        results.push(measure(trial, { strategy: candidate, mode, isTripFree }));
        progress.step();
      } catch (error) {
        if (strategy === 'all' && mode !== undefined) continue; // It lacks this mode.
        exitWithUsageError(command, '--mode', (error as Error).message);
      }
    }
  }
  progress.clear();
  return results;
}

function measure(trial: SyncTrial, way: Parameters<SyncTrial['run']>[0]): MeasuredSync {
  const times: number[] = [];
  const timed = (session: () => void): void => {
    const before = process.cpuUsage();
    session();
    const { user, system } = process.cpuUsage(before);
    times.push((user + system) / 1000);
  };
  const startMs = Date.now();
  const result = trial.run(way, timed);
  while (times.length < SESSIONS && Date.now() - startMs < SESSIONS_MS_MAX) trial.run(way, timed);
  return { ...result, cpuMs: median(sorted(times)) };
}

/** The cheapest strategy by number of differences, if all strategies were compared. */
function advice(flags: SyncFlags): string {
  const { strategy, mode, facts, differences, owners, seed, lang } = flags;
  if (strategy !== 'all' || mode !== undefined || facts > SWEEP_FACTS_MAX) return '';
  const load = { facts, owners, seed };
  const asked = sweepSync(load, OWN_STRATEGIES, [differences]);
  return cheapestText(cheapestFrom([...sweepSync(load, OWN_STRATEGIES), ...asked]), lang);
}

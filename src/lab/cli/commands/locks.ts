import { Option, type Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { integerBetween } from '../../../cli/flags.ts';
import { writeJson, writeText } from '../../../cli/output.ts';
import {
  addOutputFlags,
  checkOutputFlags,
  printText,
  writeResultFiles,
} from '../runner/result-files.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import type { Language } from '../../../cli/text/language.ts';
import { findingText, searchReport } from '../reports/search-text.ts';
import { LOCK_RUN_KINDS, runLockSeed } from '../../verify/locks/lock-search.ts';
import type { LockRun, LockRunKind } from '../../verify/locks/lock-search.ts';
import { Progress } from '../progress/progress.ts';

interface LocksFlags extends OutputFlags {
  readonly seeds?: number;
  readonly from: number;
  readonly kind?: LockRunKind;
  readonly first?: boolean;
  readonly trace?: boolean;
}

/** Sums over the runs of one kind. */
type Totals = { runs: number; excused: number } & LockRun['counts'];

const SEEDS_DEFAULT = 200;
const SEEDS_MAX = 10_000_000;

const HELP = `
Each seed generates 1 to 20 processes that take locks and run jobs through
deploys, crashes, pauses, partitions and clock skew. A lock must never have two
holders, tokens must never decrease, and no job may run twice. Locks and jobs
must recover after the faults. Exits with code 1 if there was a violation.

The kinds file-referee, postgres, kubernetes and idle-referee use a referee (an
external arbiter) that can fail, lag or lose its record. In upgrade-*, deploys
turn it on and off. The kinds dns, seeds, one-machine, table and links use
voters. The rest are scripted sequences.

These runs have no map. To check that a holder reads the map writes of earlier
holders, run "hearsay sim search --faults counters".

Examples:
  hearsay sim locks --seeds 2000
  hearsay sim locks --kind postgres --seeds 500 --json
  hearsay sim locks --from 194 --trace`;

export function registerLocks(sim: Command): void {
  const command = addOutputFlags(sim.command('locks'))
    .description('look for bugs in locks and jobs: run deploys with random faults')
    .option(
      '--runs, --seeds <n>',
      `number of runs (default: ${SEEDS_DEFAULT}, or 1 with --trace)`,
      integerBetween(1, SEEDS_MAX),
    )
    .option(
      '--seed, --from <s>',
      'first seed',
      integerBetween(0, Number.MAX_SAFE_INTEGER - SEEDS_MAX),
      1,
    )
    .addOption(
      new Option('--kind <kind>', 'run only this kind of scenario (see below)').choices(
        LOCK_RUN_KINDS,
      ),
    )
    .option('--first', 'stop after the first violation')
    .addOption(new Option('--trace', 'print what happens in each run').conflicts('json'))
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (flags: LocksFlags) => {
      checkOutputFlags(command, flags);
      const result = search(flags);
      const { found, kinds } = result;
      const rows = LOCK_RUN_KINDS.flatMap((kind) => (kinds[kind] ? { kind, ...kinds[kind] } : []));
      const bars = rows.map(({ kind, runs }) => ({ row: kind, value: runs }));
      const report = searchReport(
        { ...result, subject: 'locks', violations: found.length, rows, bars },
        flags.lang,
      );
      const table = `${report.table}\n${EXCUSED[flags.lang]}\n`;
      if (flags.json === true) writeJson(result, 2);
      else printText(flags, table);
      if (found.length > 0) process.exitCode = ExitCode.Failed;
      await writeResultFiles(command, flags, rows, () => ({ ...report, table }));
    });
}

function search(flags: LocksFlags) {
  const { from, kind, first, trace, lang, seeds = trace ? 1 : SEEDS_DEFAULT } = flags;
  const startMs = Date.now();
  const progress = new Progress(lang, seeds, 'seeds');
  const kinds: Partial<Record<LockRunKind, Totals>> = {};
  const found: LockRun[] = [];
  let end = from;
  while (end < from + seeds) {
    const run = runLockSeed({ seed: end++, kind, trace: trace === true ? writeTrace : undefined });
    kinds[run.kind] = withRun(kinds[run.kind], run);
    if (run.violation !== undefined) {
      found.push(run);
      progress.clear();
      printText(flags, violationText(run, lang));
      if (first === true) break;
    }
    if (trace !== true)
      progress.step(found.length > 0 ? progress.texts.violations(found.length) : '');
  }
  progress.clear();
  return { from, seeds: end - from, seconds: (Date.now() - startMs) / 1000, found, kinds };
}

function withRun(totals: Totals | undefined, { counts, isExcused }: LockRun): Totals {
  const sums = { runs: 1, ...counts, excused: Number(isExcused) };
  for (const key of Object.keys(sums) as (keyof Totals)[]) sums[key] += totals?.[key] ?? 0;
  return sums;
}

function writeTrace(atMs: number, text: string): void {
  writeText(`${(atMs / 1000).toFixed(3).padStart(8)} s  ${text}\n`);
}

function violationText({ seed, kind, violation }: LockRun, lang: Language): string {
  return findingText(
    seed,
    violation!,
    `hearsay sim locks --kind ${kind} --from ${seed} --trace`,
    lang,
  );
}

const EXCUSED = {
  en: `excused: runs in which a token decreased or a job repeated, because a wall clock
was set back or had been ahead when locks were bootstrapped.`,
  zh: '豁免：因系统时钟被回拨或在建组时偏快，导致令牌变小或任务重复的运行。',
};

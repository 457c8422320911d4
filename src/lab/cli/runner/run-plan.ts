/** Runs the plan of an experiment or a sweep, with `--out`, `--resume`, `--shard` and Ctrl-C. */
import { existsSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { writeError } from '../../../cli/output.ts';
import { version } from '../../../live/version.ts';
import { usableWorkers, type PoolWork } from '../../pool/run-all.ts';
import { runsOption, seedOption, workersOption } from '../options/flags.ts';
import { addOutputFlags, type OutputFlags } from './result-files.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { measureRuns } from './measure-runs.ts';
import { appendRow, readResults, warnIfMisnamed, warnIfMixed } from './results-file.ts';
import { writeResults, type Saved, type SavedHead, type SavedRow } from './results-file.ts';
import { parseShard, type Shard } from './shard.ts';

export interface PlanFlags extends OutputFlags {
  readonly runs?: number;
  readonly seed: number;
  readonly measure?: string;
  readonly workers: number;
  readonly out?: string;
  readonly resume?: boolean;
  readonly shard?: Shard;
}

export function addPlanFlags(command: Command, measure: Option, runs: string): Command {
  const shard = new Option(
    '--shard <part>',
    'run one shard, such as 3/8; combine with `sim merge`',
  );
  command
    .optionsGroup('Runs:')
    .addOption(runsOption(runs))
    .addOption(seedOption())
    .addOption(workersOption())
    .option('--out <file>', 'save each finished run as a line of JSON')
    .option('--resume', 'resume from the --out file')
    .addOption(shard.argParser((text) => parseShard(text)))
    .optionsGroup('Output:')
    .addOption(measure)
    .option('--json', 'print JSON');
  return addOutputFlags(command);
}

/** Computes the rows that are missing, and returns all finished rows in the order of the plan. */
export async function runPlan<I, R, T extends SavedRow>(
  command: Command,
  head: SavedHead,
  all: PoolWork<I, R>,
  rowOf: (result: R, run: number) => T,
): Promise<T[]> {
  const { lang, out, shard = { index: 0, count: 1 }, ...flags } = command.opts<PlanFlags>();
  const earlier = await earlierResults(command, head);
  const rows = [...(earlier?.rows ?? [])] as T[];
  const done = new Set(rows.map(({ run }) => run));
  const missing = [...all.inputs.keys()].filter(
    (run) => run % shard.count === shard.index && !done.has(run),
  );
  const work = { ...all, inputs: missing.map((run) => all.inputs[run]!) };
  const workers = usableWorkers(work, flags.workers); // Refuses before a file exists.
  const releases = [...(earlier?.releases ?? [])];
  if (missing.length > 0 && !releases.includes(version)) releases.push(version);
  warnIfMixed(releases, lang);
  if (out !== undefined) warnIfMisnamed(out, lang);
  const onResult = (result: R, index: number): void => {
    rows.push(rowOf(result, missing[index]!));
    if (out !== undefined) appendRow(out, rows.at(-1)!);
  };
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = (): void => interruption.abort();
  if (out !== undefined) writeResults(out, { head, releases, rows });
  process.on('SIGINT', interrupt);
  const remedy = missing.length === 1 ? 'smaller' : out === undefined ? 'save' : 'resume';
  await measureRuns(work, { lang, workers, remedy, signal, onResult }).finally(() =>
    process.off('SIGINT', interrupt),
  );
  rows.sort((a, b) => a.run - b.run);
  if (out !== undefined) writeResults(out, { head, releases, rows });
  if (signal.aborted) {
    const { interrupted } = PROGRESS_TEXTS[lang];
    writeError(interrupted(rows.length - done.size, missing.length, out !== undefined));
    process.exitCode = ExitCode.Failed;
  }
  return rows;
}

async function earlierResults(command: Command, head: SavedHead): Promise<Saved | undefined> {
  const { out, resume } = command.opts<PlanFlags>();
  if (out === undefined && resume) exitWithUsageError(command, '--resume', 'needs --out');
  if (out === undefined || !existsSync(out)) return undefined;
  if (!resume)
    exitWithUsageError(command, '--out', `${out} exists: continue it with --resume, or delete it`);
  const earlier = await readResults([out]);
  if (earlier === undefined) return undefined;
  const refuse = (why: string): never => exitWithUsageError(command, '--resume', why);
  if (earlier.head.plan !== head.plan)
    refuse(`${out} contains results from another sweep: use the same settings`);
  // The plan's ID covers only the given settings, and another release may have other defaults.
  if (earlier.head.runs !== head.runs)
    refuse(`${out} was started with other defaults: read it with \`hearsay sim merge\``);
  return earlier;
}

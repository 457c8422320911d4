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
import { checkRelease } from './merge-results.ts';
import { appendRuns, FORMAT, otherRuns, readResults, soleWriter } from './results-file.ts';
import { warnIfMisnamed, writeResults } from './results-file.ts';
import type { PlanHead, ResultRow, SavedRun } from './results-file.ts';
import { hashOf } from './run-id.ts';
import { parseShard, splitByCost, type Shard } from './shard.ts';

export interface PlanFlags extends OutputFlags {
  readonly runs?: number;
  readonly seed: number;
  readonly measure?: string;
  readonly workers: number;
  readonly out?: string;
  readonly resume?: boolean;
  readonly shard?: Shard;
}

export function addPlanFlags(
  command: Command,
  measure: Option,
  runs: string,
  seed = seedOption(),
): Command {
  const shard = new Option(
    '--shard <part>',
    'run one shard, such as 3/8; combine with `sim merge`',
  );
  command
    .optionsGroup('Runs:')
    .addOption(runsOption(runs))
    .addOption(seed)
    .addOption(workersOption())
    .option('--out <file>', 'save each finished run as a line of JSON')
    .option('--resume', 'reuse the runs in the --out file, and add the rest')
    .addOption(shard.argParser((text) => parseShard(text)))
    .optionsGroup('Output:')
    .addOption(measure)
    .option('--json', 'print JSON');
  return addOutputFlags(command);
}

export interface RunnablePlan<I, R, T extends ResultRow> {
  readonly head: PlanHead;
  readonly work: PoolWork<I, R>;
  /** The seed and the settings of each input. */
  readonly runs: readonly Pick<T, 'seed' | 'settings'>[];
  /** Identifies each input by what produces its result. Only called for `--out`. */
  readonly ids: () => readonly string[];
  readonly rowOf: (result: R, run: number) => T;
}

/** Computes the rows that are missing, and returns all finished rows in the order of the plan. */
export async function runPlan<I, R, T extends ResultRow>(
  command: Command,
  plan: RunnablePlan<I, R, T>,
): Promise<T[]> {
  const { lang, out, shard, ...flags } = command.opts<PlanFlags>();
  const { cost, inputs } = plan.work;
  const write = out === undefined ? undefined : soleWriter(out);
  const saved = await savedRuns(command);
  const ids = out === undefined ? [] : plan.ids();
  const others = otherRuns(saved, ids);
  const rows = reusedRows(plan.runs, ids, saved) as T[];
  const done = new Set(rows.map(({ run }) => run));
  const sized = shard && plan.runs.map(({ seed }, run) => ({ seed, ms: cost(inputs[run]!).ms }));
  const shards = sized && splitByCost(sized, shard.count);
  const missing = [...inputs.keys()].filter(
    (run) => shards?.ofRuns[run] === shard?.index && !done.has(run),
  );
  const work = { ...plan.work, inputs: missing.map((run) => inputs[run]!) };
  const workers = usableWorkers(work, flags.workers); // Refuses before a file exists.
  const texts = PROGRESS_TEXTS[lang];
  if (out !== undefined) warnIfMisnamed(out, lang);
  if (others.length > 0) writeError(texts.unused(others.length, done.size));
  const head = { ...THIS_RELEASE, plan: hashOf([plan.head, ids]), ...plan.head, shards };
  const withId = (row: T): SavedRun => ({ id: ids[row.run], row });
  const save = (): void =>
    write?.(() => writeResults(out!, head, [...others, ...rows.map(withId)]));
  const onResult = (result: R, index: number): void => {
    rows.push(plan.rowOf(result, missing[index]!));
    write?.(() => appendRuns(out!, head, [withId(rows.at(-1)!)]));
  };
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = (): void => interruption.abort();
  save();
  process.on('SIGINT', interrupt);
  const remedy = missing.length === 1 ? 'smaller' : out === undefined ? 'save' : 'resume';
  await measureRuns(work, { lang, workers, remedy, signal, onResult }).finally(() =>
    process.off('SIGINT', interrupt),
  );
  rows.sort((a, b) => a.run - b.run);
  save();
  if (signal.aborted) {
    writeError(texts.interrupted(rows.length - done.size, missing.length, out !== undefined));
    process.exitCode = ExitCode.Failed;
  }
  return rows;
}

const THIS_RELEASE = { ...FORMAT, releases: [version] };

async function savedRuns(command: Command): Promise<SavedRun[]> {
  const { lang, out, resume } = command.opts<PlanFlags>();
  if (out === undefined && resume) exitWithUsageError(command, '--resume', 'needs --out');
  if (out === undefined || !existsSync(out)) return [];
  if (!resume)
    exitWithUsageError(command, '--out', `${out} exists: continue it with --resume, or delete it`);
  const { cutOff, sections } = await readResults(out);
  for (const section of sections) checkRelease(section, THIS_RELEASE);
  // No error, because a scheduler restarts a killed shard with the same command.
  if (cutOff !== undefined) writeError(PROGRESS_TEXTS[lang].cutOff(cutOff));
  return sections.flatMap(({ runs }) => runs);
}

/** Gives the saved runs of this plan their positions and settings in it. */
function reusedRows(
  planned: readonly Pick<ResultRow, 'settings'>[],
  ids: readonly string[],
  saved: readonly SavedRun[],
): ResultRow[] {
  const byId = new Map(saved.map(({ id, row }) => [id, row]));
  return ids.flatMap((id, run) => {
    if (!byId.has(id)) return [];
    const { run: _earlier, ...row } = byId.get(id)!;
    return { run, ...row, settings: planned[run]!.settings } as ResultRow;
  });
}

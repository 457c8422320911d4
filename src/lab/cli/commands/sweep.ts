/** The commands `sweep` and `merge`. */
import { existsSync } from 'node:fs';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { nearestName, splitList } from '../../../core/setting-text.ts';
import {
  csvRow,
  headOf,
  sweepRow,
  withTitles,
  type SweepResults,
} from '../../sweep/sweep-results.ts';
import { isComparison } from '../../sweep/system-results.ts';
import { mainMeasure, summarize } from '../../sweep/sweep-summary.ts';
import { planSweep } from '../../sweep/sweep-plan.ts';
import type { SweepParameter, SweepPlan } from '../../sweep/sweep-plan.ts';
import { comparisonCharts, overviewChart } from '../charts/system-charts.ts';
import { sweepCharts } from '../charts/sweep-chart.ts';
import { addOutputFlags, checkOutputFlags, writeResultFiles } from '../result-files.ts';
import type { OutputFlags } from '../result-files.ts';
import type { ResultReport } from '../html-report.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError, integerBetween } from '../../../cli/flags.ts';
import { writeError, writeJson, writeText } from '../../../cli/output.ts';
import { appendRow, createSweepFile, readSweepFiles, replaceSweepFile } from '../sweep-file.ts';
import { comparisonSummary, comparisonText } from '../text/comparison-text.ts';
import type { SimTexts } from '../text/english.ts';
import { shownMeasure, shownMeasures, type ShownMeasure } from '../text/measures.ts';
import { sweepSummary, sweepText } from '../text/sweep-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { measureRuns, workersOption } from '../measure-runs.ts';
import { readScenarioFile, withOwnDesign } from '../scenario-file.ts';
import { runsOption, SEED_MAX, seedsOf } from '../flags.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { parseSweepValue } from '../../sweep/sweep-value.ts';

interface SweepOutputFlags extends OutputFlags {
  /** Name in JSON of the measure to show. */
  readonly measure?: string;
}

export interface SweepFlags extends SweepOutputFlags {
  readonly vary: readonly SweepParameter[];
  readonly runs: number;
  readonly seed: number;
  readonly workers: number;
  readonly out?: string;
  readonly resume?: boolean;
  readonly shard: Shard;
}

export const SCENARIO_FILE = 'a scenario in YAML or JSON';

const HELP = `
Runs the scenario with each combination of the values. A parameter is nodes,
loss, latency (ms), design, or an option of the protocol such as
probeIntervalMs or gossipFanout. A plus sign joins parameters that change
together.

Traffic is that of the whole run, with the start of the cluster.

Exit code 1: a check was violated. A part of a sweep ends with 0 all the same;
\`hearsay sim merge\` has exit code 1 then.

With --out, results are kept when the sweep is interrupted, and --resume goes
on. On several machines, each computes a part; \`hearsay sim merge\` joins them.
--shard auto/8 takes the number from a Kubernetes indexed job, --shard auto from
a complete Slurm job array. --shard "$SLURM_ARRAY_TASK_ID/8" also works if you
submit some parts again.

Examples:
  hearsay sim sweep crash.yaml --vary nodes=10,30,100 --vary loss=0,0.1
  hearsay sim sweep crash.yaml --vary probeIntervalMs=600,1000,2000 \\
    --runs 50 --out results.jsonl --resume
  hearsay sim sweep crash.yaml \\
    --vary probeIntervalMs+probeTimeoutMs=400+200,1000+500
  hearsay sim sweep crash.yaml --vary nodes=10,100 --shard 1/2 --out 1.jsonl`;

export function registerSweep(sim: Command): void {
  const command = sim
    .command('sweep')
    .description('run a scenario with many settings, on all cores')
    .addOption(varyOption().makeOptionMandatory());
  addSweepFlags(
    command.argument('[file]', SCENARIO_FILE),
    (file: string | undefined, { vary, ...flags }) => planSweepOf(command, file, vary, flags),
  ).addHelpText('after', HELP);
}

export function varyOption(): Option {
  const text = 'parameter with its values; repeat it for more';
  return new Option('--vary <name=values>', text).argParser(addParameter);
}

/** Adds the options of a sweep, and runs what `planOf` plans. */
export function addSweepFlags<F extends string | undefined>(
  command: Command,
  planOf: (file: F, flags: SweepFlags) => SweepPlan,
): Command {
  addOutputFlags(command)
    .addOption(runsOption('number of runs for each setting, with seeds s, s+1, …').default(5))
    .option('--seed <s>', 'first seed', integerBetween(0, SEED_MAX), 1)
    .addOption(workersOption())
    .option('--out <file>', 'write each result as a line of JSON')
    .option('--resume', 'continue the file of --out')
    .addOption(
      new Option('--shard <part>', 'compute only a part, such as 3/8')
        .argParser((text) => parseShard(text))
        .default({ index: 0, count: 1 }, 'all'),
    )
    .addOption(measureOption())
    .option('--json', 'print JSON: an array with one object for each run')
    .action(async (file: F, flags: SweepFlags) => {
      checkOutputFlags(command, flags);
      const plan = planOf(file, flags);
      const { missingCommands: missing } = plan;
      if (missing.length > 0) writeError(PROGRESS_TEXTS[flags.lang].leftOut(missing.join(', ')));
      const results = await runSweep(command, plan, flags);
      await printSweep(command, results, flags);
    });
  return addOwnDesign(command);
}

/** Plans the runs of a scenario file. */
export function planSweepOf(
  command: Command,
  file: string | undefined,
  parameters: readonly SweepParameter[],
  flags: Pick<SweepFlags, 'runs' | 'seed'>,
): SweepPlan {
  const seeds = seedsOf(flags.seed, flags.runs);
  const own = ownDesign();
  const names = parameters.flatMap(({ name }) => name.replaceAll('set.', '').split('+'));
  const fixed = names.find((name) => Object.hasOwn(own?.options ?? {}, name));
  if (fixed !== undefined)
    exitWithUsageError(command, '--vary', `another flag sets ${fixed} already`);
  return readScenarioFile(command, file, (data) =>
    planSweep({ data: withOwnDesign(data), parameters: parameters.map(withOwnValue), seeds, own }),
  );
}

/** Adds the file of `--design` to the designs that are compared. */
export function withOwnValue({ name, values }: SweepParameter): SweepParameter {
  const own = name === 'design' ? ownDesign() : undefined;
  return { name, values: own ? [own.name, ...values] : values };
}

/** Runs what is missing. Ctrl-C ends it early. */
async function runSweep(
  command: Command,
  plan: SweepPlan,
  { lang, out, resume, shard, workers }: SweepFlags,
): Promise<SweepResults> {
  if (out !== undefined && resume !== true && existsSync(out)) {
    exitWithUsageError(command, '--out', `${out} exists: continue it with --resume, or delete it`);
  }
  const head = headOf(plan);
  const rows = resume === true ? [...(await earlierRows(command, plan, out))] : [];
  const done = new Set(rows.map(({ run }) => run));
  const missing = plan.runs.filter(
    ({ index }) => index % shard.count === shard.index && !done.has(index),
  );
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = (): void => interruption.abort();
  process.on('SIGINT', interrupt);
  const scenarios = missing.map(({ scenario }) => scenario);
  const remedy = out === undefined ? 'save' : 'resume';
  const results = measureRuns(command, scenarios, workers, remedy, signal);
  if (out !== undefined && rows.length > 0) replaceSweepFile(out, { head, rows });
  else if (out !== undefined) createSweepFile(out, { head, rows });
  let next = 0;
  for await (const result of results) {
    const row = sweepRow(missing[next++]!, result);
    rows.push(row);
    if (out !== undefined) appendRow(out, row);
    if (signal.aborted) break;
  }
  process.off('SIGINT', interrupt);
  if (signal.aborted) {
    writeError(PROGRESS_TEXTS[lang].interrupted(next, missing.length, out !== undefined));
    process.exitCode = ExitCode.Failed;
  }
  return { head, rows: rows.toSorted((a, b) => a.run - b.run) };
}

async function earlierRows(
  command: Command,
  plan: SweepPlan,
  out: string | undefined,
): Promise<SweepResults['rows']> {
  if (out === undefined) return exitWithUsageError(command, '--resume', 'needs --out');
  const earlier = existsSync(out) ? await readSweepFiles([out]) : undefined;
  if (earlier === undefined || earlier.head.plan === plan.id) return earlier?.rows ?? [];
  return exitWithUsageError(command, '--resume', `${out} has results of another sweep`);
}

/** Prints and writes the results. */
async function printSweep(
  command: Command,
  results: SweepResults,
  flags: SweepOutputFlags,
): Promise<void> {
  const { rows } = results;
  const texts = SIM_TEXTS[flags.lang];
  const isStandard = isComparison(results) && flags.measure === undefined && rows.length > 0;
  const measure = shownMeasure(flags.measure ?? mainMeasure(rows), texts);
  const shown = withTitles(results);
  const text = isStandard ? comparisonText(shown, texts) : sweepText(shown, measure, texts);
  if (flags.json === true) writeJson(rows, 2);
  else writeText(text);
  if (isFailed(results)) process.exitCode = ExitCode.Failed;
  if (rows.length > 0) {
    await writeResultFiles(command, flags, rows.map(csvRow), () =>
      isStandard ? comparisonReport(shown, text, texts) : reportOf(shown, measure, text, texts),
    );
  }
}

/**
 * True if a check was violated. In a comparison of protocols, this is a result. Parts do not fail,
 * because cluster schedulers would repeat them.
 */
function isFailed({ head, rows }: SweepResults): boolean {
  const isComparison = head.parameters.some(({ name }) => name === 'design');
  const isComplete = rows.length === head.runs;
  return isComplete && !isComparison && rows.some(({ violations }) => violations > 0);
}

function reportOf(
  results: SweepResults,
  measure: ShownMeasure,
  table: string,
  texts: SimTexts,
): ResultReport {
  const { head, rows } = results;
  const names = head.parameters.map(({ name }) => name);
  return {
    title: names.includes('design') ? texts.sweep.designQuestion : texts.sweep.question(names),
    summary:
      sweepSummary(summarize(rows, measure.key), measure, texts) || texts.sweep.same(measure.label),
    charts: sweepCharts(results, measure, texts),
    table,
  };
}

function comparisonReport(results: SweepResults, table: string, texts: SimTexts): ResultReport {
  const charts = comparisonCharts(results, texts);
  return {
    title: texts.sweep.designQuestion,
    summary: comparisonSummary(results, texts),
    charts,
    overview: overviewChart(charts, texts),
    table,
  };
}

function measureOption(): Option {
  return new Option('--measure <name>', 'what to show, by its name in JSON').argParser((name) => {
    const names = shownMeasures(SIM_TEXTS.en).map(({ key }) => key);
    if (names.includes(name)) return name;
    const nearest = nearestName(name, names);
    const advice = nearest === undefined ? `Give one of ${names.join(', ')}` : `Use ${nearest}`;
    throw new InvalidArgumentError(`${advice}.`);
  });
}

/** Parses `nodes=10,100` and adds it to the earlier ones. */
function addParameter(text: string, earlier: readonly SweepParameter[] = []): SweepParameter[] {
  const [name = '', ...rest] = text.split('=');
  const values = splitList(rest.join('=').replaceAll('，', ','));
  if (name.trim() === '' || values.length === 0)
    throw new InvalidArgumentError('Give a name and values, such as nodes=10,100.');
  return [...earlier, { name: name.trim(), values: values.map(parseSweepValue) }];
}

interface MergeFlags extends SweepOutputFlags {
  readonly out?: string;
}

export function registerMerge(sim: Command): void {
  const command = addOutputFlags(sim.command('merge'))
    .argument('<files...>', 'results of hearsay sim sweep --shard … --out')
    .description('join the parts of a sweep')
    .option('--out <file>', 'write all results to one file')
    .addOption(measureOption())
    .option('--json', 'print JSON: an array with one object for each run')
    .addHelpText('after', '\nExample:\n  hearsay sim merge part-*.jsonl --report sweep.html')
    .action(async (files: readonly string[], flags: MergeFlags) => {
      checkOutputFlags(command, flags);
      const merged = await readSweepFiles(files);
      if (merged === undefined) return exitWithUsageError(command, 'files', 'no results yet');
      if (flags.out !== undefined) createSweepFile(flags.out, merged);
      return printSweep(command, merged, flags);
    });
}

/** A part of a sweep: every `count`-th run, beginning with `index`. */
interface Shard {
  readonly index: number;
  readonly count: number;
}

/**
 * Parses `3/8`, the third of eight parts. `auto/8` takes the number from a Kubernetes indexed job,
 * `auto` takes both from a Slurm job array.
 */
export function parseShard(text: string, env: NodeJS.ProcessEnv = process.env): Shard {
  const [, number, total] = /^(\d+|auto)(?:\/(\d+))?$/.exec(text) ?? [];
  const given = total === undefined ? undefined : Number(total);
  const { index, count } =
    number === 'auto' ? shardOfJob(given, env) : { index: Number(number) - 1, count: given ?? 0 };
  if (Number.isInteger(index) && index >= 0 && index < count) return { index, count };
  const why = number === 'auto' ? ' No job array gives the number.' : '';
  throw new InvalidArgumentError(`Give a part such as 3/8.${why}`);
}

/** Refuses a Slurm array that repeats some parts, because its variables describe only these. */
function shardOfJob(total: number | undefined, env: NodeJS.ProcessEnv): Shard {
  const completion = env['JOB_COMPLETION_INDEX'];
  if (completion !== undefined) return { index: Number(completion), count: total ?? 0 };
  const slurm = (name: string, otherwise = NaN): number =>
    Number(env[`SLURM_ARRAY_TASK_${name}`] ?? otherwise);
  const [first, tasks] = [slurm('MIN', 0), slurm('COUNT', total)];
  const hasGaps = slurm('MAX', first + tasks - 1) >= first + tasks;
  const isClear = total === undefined ? first <= 1 && !hasGaps : first === 0 || tasks === total;
  if (isClear) return { index: slurm('ID') - first, count: total ?? tasks };
  const advice = 'Give the part as "$SLURM_ARRAY_TASK_ID/8", counted from 1';
  throw new InvalidArgumentError(`This job array has only some of the parts. ${advice}.`);
}

import type { Command, Option } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError, parseMilliseconds } from '../../../cli/flags.ts';
import { writeError, writeJson } from '../../../cli/output.ts';
import { memoryLimit } from '../../pool/memory.ts';
import { pick } from '../../runner/experiment.ts';
import { seedsOf } from '../../runner/plan.ts';
import { planSweep, type SweepParameter, type SweepPlan } from '../../sweep/sweep-plan.ts';
import { csvRows, headOf, sweepRow, withTitles } from '../../sweep/sweep-results.ts';
import type { SweepResults } from '../../sweep/sweep-results.ts';
import { mainMeasure } from '../../sweep/sweep-summary.ts';
import { withinLimits } from '../../sweep/left-out.ts';
import { isComparison } from '../../sweep/system-results.ts';
import { joinedReport } from '../scenario/answer-each.ts';
import { comparisonCharts, overviewChart } from '../charts/system-charts.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { isolatedWork, ownDesign, ownProgram } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { checkOutputFlags, printText, writeResultFiles } from '../runner/result-files.ts';
import { scenarioRunId } from '../runner/run-id.ts';
import { addPlanFlags, runPlan, type PlanFlags } from '../runner/run-plan.ts';
import { sweepReport } from '../runner/sweep-report.ts';
import { readScenarioFile, withOwnDesign } from '../scenario/scenario-file.ts';
import { addScenarioFlags, scenarioLists, warnIfIgnored } from '../scenario/scenario-flags.ts';
import { comparisonSummary, comparisonText } from '../text/comparison-text.ts';
import type { SimTexts } from '../text/english.ts';
import { shownMeasures } from '../text/measures.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { sentences, wrapped } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { OWN_SETTINGS, settingsApplier, workloadOptions } from '../own/own-settings.ts';
import { checkMeasureNames } from '../reports/round-report.ts';
import { measureOption } from '../options/flags.ts';
import { varyOption } from '../options/vary-flag.ts';

export const SWEEP_MEASURES = shownMeasures(SIM_TEXTS.en).map(({ key }) => key);

const HELP = `
Runs the scenario with each combination of the values. A parameter is nodes,
loss, latency (ms), design, a protocol option such as probeIntervalMs, or the
path of any field, such as timeline.0.rate. Write values as in the file. A plus
sign joins parameters that change together.

Settings that need more than the machine's memory or --max-run-time are left
out, and listed below the table.

Traffic covers the whole run, including cluster startup.

Exits with code 1 if a check fails. Shards still exit with 0, and
\`hearsay sim merge\` exits with 1 instead.

--out saves each run. With --resume, only the runs that the file lacks are
computed, so you can continue a sweep, or add seeds and values to it. To use
several machines, run one shard on each and combine them with
\`hearsay sim merge\`. --shard auto/8 reads the index from a Kubernetes indexed
job, and --shard auto from a complete Slurm job array. Use
--shard "$SLURM_ARRAY_TASK_ID/8" if you resubmit only some shards.

Examples:
  hearsay sim sweep crash.yaml --nodes 10,30,100 --loss 0,0.1
  hearsay sim sweep crash.yaml --vary probeIntervalMs=600,1000,2000 \\
    --runs 50 --out results.jsonl --resume
  hearsay sim sweep crash.yaml \\
    --vary probeIntervalMs+probeTimeoutMs=400+200,1000+500
  hearsay sim sweep crash.yaml --vary timeline.0.atMs=10s..60s:10s
  hearsay sim sweep crash.yaml --vary nodes=10,100 --shard 1/2 --out 1.jsonl`;

export function registerSweep(sim: Command): void {
  const command = sim
    .command('sweep')
    .description('run a scenario file with each combination of settings');
  addSweepFlags(
    command,
    (file, vary) =>
      vary.length > 0
        ? planSweepOf(command, file, vary)
        : exitWithUsageError(command, '--vary', 'expected values such as nodes=10,100'),
    ...workloadOptions(),
  )
    .optionsGroup('Runs:')
    .option('--max-run-time <time>', 'leave out runs predicted to take longer', parseMilliseconds)
    .addHelpText('after', HELP);
}

/** Adds the options of a sweep, and runs what `planOf` plans. */
export function addSweepFlags(
  command: Command,
  planOf: (file: string | undefined, vary: readonly SweepParameter[]) => SweepPlan,
  ...ownOptions: readonly Option[]
): Command {
  addScenarioFlags(command)
    .argument('[file]', 'a scenario in YAML or JSON')
    .addOption(varyOption())
    .action(async (file: string | undefined, flags: PlanFlags & { vary?: SweepParameter[] }) => {
      checkOutputFlags(command, flags);
      await runSweep(command, planOf(file, [...(flags.vary ?? []), ...scenarioLists(command)]));
    });
  // A user's own measures are known only after the first run.
  const measure = measureOption(SWEEP_MEASURES).argParser(String);
  return addOwnDesign(
    addPlanFlags(command, measure, command.name() === 'compare' ? '3' : '5'),
    ...ownOptions,
  );
}

async function runSweep(command: Command, plan: SweepPlan): Promise<void> {
  const { lang, measure } = command.opts<PlanFlags>();
  const { missingCommands: missing, parameters, runs } = plan;
  if (missing.length > 0) writeError(PROGRESS_TEXTS[lang].leftOut(missing.join(', ')));
  if (plan.leftOut) writeError(PROGRESS_TEXTS[lang].skipping(plan.leftOut.length));
  const scenarios = runs.map(({ scenario }) => scenario);
  const names = parameters.map(({ name }) => name);
  warnIfIgnored(names, scenarios);
  if (!ownDesign()?.hasMeasure) checkMeasureNames([], names, measure);
  const head = headOf(plan);
  const rows = await runPlan(command, {
    head,
    work: isolatedWork(scenarios),
    runs: runs.map(({ scenario, settings }) => ({ seed: scenario.seed, settings })),
    ids() {
      const program = ownProgram();
      return scenarios.map((scenario) => scenarioRunId(scenario, program));
    },
    rowOf(result, i) {
      const row = sweepRow(runs[i]!, result);
      if (row.ownMeasures) checkMeasureNames(row.ownMeasures, names, measure);
      return row;
    },
  });
  await printSweep(command, { head, rows });
}

/** Plans the runs of a scenario file. */
export function planSweepOf(
  command: Command,
  file: string | undefined,
  parameters: readonly SweepParameter[],
): SweepPlan {
  const { runs = 5, seed } = command.opts<PlanFlags>();
  const seeds = seedsOf(seed, runs);
  const own = ownDesign();
  const names = parameters.flatMap(({ name }) =>
    name.replaceAll(/\b(set|config)\./g, '').split('+'),
  );
  const fixed =
    names
      .filter((name) => !(OWN_SETTINGS.includes(name) && command.getOptionValue(name)))
      .find((name) => Object.hasOwn(own?.options ?? {}, name)) ??
    (own?.topology && names.find((name) => name === 'topology'));
  if (fixed !== undefined)
    exitWithUsageError(command, '--vary', `another flag already sets ${fixed}`);
  const plan = readScenarioFile(command, file, (data) =>
    planSweep({
      data: withOwnDesign(data),
      parameters: parameters.map(withOwnValue),
      seeds,
      own,
      apply: settingsApplier(command, own),
    }),
  );
  return feasiblePart(command, plan);
}

function feasiblePart(command: Command, plan: SweepPlan): SweepPlan {
  const { maxRunTime: ms = Infinity, shard } = command.opts<PlanFlags & { maxRunTime?: number }>();
  const { cost } = isolatedWork([]);
  // All shards must have the same plan, whatever the memory of their machines.
  const fitting = withinLimits(plan, { ms, bytes: shard ? Infinity : memoryLimit() }, cost);
  if (fitting.runs.length > 0) return fitting;
  const quick = withinLimits(plan, { ms, bytes: Infinity }, cost);
  if (quick.runs.length > 0) return quick; // The pool refuses these, and says what they need.
  return exitWithUsageError(
    command,
    '--max-run-time',
    'every run would take longer: raise the limit',
  );
}

/** Adds the file of `--design` to the designs that are compared. */
export function withOwnValue({ name, values }: SweepParameter): SweepParameter {
  const own = name === 'design' ? ownDesign() : undefined;
  return { name, values: own ? [own.name, ...values] : values };
}

/** @param remark says where the runs come from, if not from this release */
export async function printSweep(
  command: Command,
  results: SweepResults,
  remark = '',
): Promise<void> {
  const flags = command.opts<PlanFlags>();
  const { head, rows } = results;
  const texts = SIM_TEXTS[flags.lang];
  const report = (): ResultReport =>
    isComparison(results) && flags.measure === undefined
      ? comparisonReport(withTitles(results), texts)
      : sweepReport(
          withTitles(results),
          flags.measure ?? rows[0]?.ownMeasures?.[0] ?? mainMeasure(rows),
          flags.lang,
        );
  if (flags.json === true) writeJson(rows, 2);
  else
    printText(
      flags,
      rows.length > 0
        ? report().table + wrapped(remark)
        : texts.sweep.missing(head.runs, head.runs),
    );
  if (isFailed(results)) process.exitCode = ExitCode.Failed;
  const missing = head.runs - rows.length;
  const note = sentences([remark, missing > 0 ? texts.sweep.missing(missing, head.runs) : '']);
  const noted = (): ResultReport => (note ? withNote(report(), note) : report());
  if (rows.length > 0) await writeResultFiles(command, flags, csvRows(rows), noted);
}

/** Adds a note to the parts of a report that are read without its table. */
function withNote(report: ResultReport, note: string): ResultReport {
  const { charts, overview = charts[0]!, summary } = report;
  const footnote = [note, overview.footnote].join('\n');
  return { ...report, summary: `${summary} ${note}`, overview: { ...overview, footnote } };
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

/** One comparison for each combination of the settings after situation, nodes and design. */
function comparisonReport({ head, rows: all }: SweepResults, texts: SimTexts): ResultReport {
  const more = head.parameters.slice(3);
  const names = more.map(({ name }) => name);
  const runs = more.reduce((left, { values }) => left / values.length, head.runs);
  const groups = Map.groupBy(all, ({ settings }) => JSON.stringify(pick(settings, names)));
  const parts = Array.from(groups.values(), (rows) => {
    const results = { head: { ...head, runs }, rows };
    const charts = comparisonCharts(results, texts);
    const report = (): ResultReport => ({
      title: texts.sweep.designQuestion,
      summary: comparisonSummary(results, texts),
      charts,
      overview: overviewChart(charts, texts),
      table: comparisonText(results, texts),
    });
    return { setting: pick(rows[0]!.settings, names), report };
  });
  return names.length > 0 ? joinedReport(parts) : parts[0]!.report();
}

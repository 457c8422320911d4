import type { Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { writeJson } from '../../../cli/output.ts';
import { pick } from '../../runner/experiment.ts';
import { csvRows, withTitles, type SweepResults } from '../../sweep/sweep-results.ts';
import { mainMeasure } from '../../sweep/sweep-summary.ts';
import { isComparison } from '../../sweep/system-results.ts';
import { joinedReport } from '../scenario/answer-each.ts';
import { comparisonCharts, overviewChart } from '../charts/system-charts.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { printText, writeResultFiles } from '../runner/result-files.ts';
import type { PlanFlags } from '../runner/run-plan.ts';
import { curveCharts, sweepReport } from '../runner/sweep-report.ts';
import { readScenarioFile } from '../scenario/scenario-file.ts';
import { addRunsFlags, givenParameters, maxRunTimeOption } from '../scenario/scenario-runs.ts';
import { planRuns, runScenarios } from '../scenario/scenario-runs.ts';
import { comparisonSummary, comparisonText } from '../text/comparison-text.ts';
import type { SimTexts } from '../text/english.ts';
import { sentences, wrapped } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { workloadOptions } from '../own/own-settings.ts';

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
  addRunsFlags(command, { ownOptions: workloadOptions() })
    .addOption(maxRunTimeOption())
    .addHelpText('after', HELP)
    .action(async (file: string | undefined) => {
      const vary = givenParameters(command);
      if (vary.length === 0)
        exitWithUsageError(command, '--vary', 'expected values such as nodes=10,100');
      const plan = readScenarioFile(command, file, (data) => planRuns(command, data, vary));
      await printSweep(command, await runScenarios(command, plan));
    });
}

/** The measure of the headline: that of `--measure`, a user's first, or the most common one. */
export function chosenMeasure({ measure }: PlanFlags, { rows }: SweepResults): string {
  return measure ?? rows[0]?.ownMeasures?.[0] ?? mainMeasure(rows);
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
  const [titled, key] = [withTitles(results), chosenMeasure(flags, results)];
  const isStandard = isComparison(results) && flags.measure === undefined;
  const report = (): ResultReport =>
    isStandard ? comparisonReport(titled, texts) : sweepReport(titled, key, flags.lang);
  if (flags.json === true)
    writeJson(
      rows.map(({ details: _all, setup: _setup, ...row }) => row),
      2,
    );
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
  const noted = (): ResultReport => {
    const made = note ? withNote(report(), note) : report();
    const curves = isComparison(results) ? [] : curveCharts(titled, key, flags.lang);
    return { ...made, charts: [...made.charts, ...curves] };
  };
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

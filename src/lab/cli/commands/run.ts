import { availableParallelism, loadavg } from 'node:os';
import { Option, type Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError, integerBetween } from '../../../cli/flags.ts';
import type { Language } from '../../../cli/text/language.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import { FieldError } from '../../../sim/scenario/field-error.ts';
import { clusterSize } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { SEED_MAX } from '../../basics/parameter.ts';
import { hasMemberLists } from '../../measures/spread-tracker.ts';
import { bySetting, pick } from '../../runner/experiment.ts';
import { seedsOf } from '../../runner/plan.ts';
import { ownMeasureNames, startMeasures } from '../../scenario/measure-scenario.ts';
import type { MeasuredRun, Measures } from '../../scenario/measure-scenario.ts';
import { recordTimeline } from '../../scenario/timeline.ts';
import type { SweepPlan } from '../../sweep/sweep-plan.ts';
import { resultOf, withTitles, type DetailedRow } from '../../sweep/sweep-results.ts';
import { dimensionsOf } from '../../sweep/sweep-summary.ts';
import type { Chart } from '../charts/chart.ts';
import { churnCharts, detectionChart, spreadChart } from '../charts/run-charts.ts';
import { timelineChart } from '../charts/timeline-chart.ts';
import { withAgentConditions } from '../live/agent-conditions.ts';
import { checkLive } from '../live/check-live.ts';
import { runLive } from '../live/live-run.ts';
import { addLessonFlags, answerLesson } from '../options/lesson-flags.ts';
import { knownDesigns, ownDesign } from '../own/loaded-design.ts';
import { workloadOptions } from '../own/own-settings.ts';
import { OWN_TEXTS } from '../own/own-texts.ts';
import { Progress } from '../progress/progress.ts';
import { faultMarks } from '../reports/replay-text.ts';
import { meansOf, roundCharts } from '../reports/round-report.ts';
import { comparisonText, measuredRows, scenarioRunText } from '../reports/scenario-run-text.ts';
import type { LiveRuns } from '../reports/scenario-run-text.ts';
import { printText } from '../runner/result-files.ts';
import type { PlanFlags } from '../runner/run-plan.ts';
import { sweepReport, timeCharts } from '../runner/sweep-report.ts';
import { printAnswers, type Answer } from '../scenario/answer-each.ts';
import { readScenarioFile } from '../scenario/scenario-file.ts';
import { addRunsFlags, givenParameters, maxRunTimeOption } from '../scenario/scenario-runs.ts';
import { planRuns, runScenarios } from '../scenario/scenario-runs.ts';
import type { SimTexts } from '../text/english.ts';
import { sentences, wrapped } from '../text/results.ts';
import { runSummary } from '../text/run-summary.ts';
import { settingsText } from '../text/settings-table.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { chosenMeasure, printSweep } from './sweep.ts';

interface RunFlags extends PlanFlags {
  readonly nodes?: readonly number[];
  readonly live?: number;
}

/** For the table that compares settings, after a file's own measures. */
const WRITE_MEASURES = ['messagesPerWrite', 'writeLatencyMedianMs', 'writeLatencyMaxMs'];

const HELP = `
FILE is YAML or JSON that describes a cluster, its network, and a timeline of
faults and commands. See docs/reference/scenarios.md and examples/scenarios/.
Exits with code 1 if a run fails one of the file's checks.

It takes all flags of \`hearsay sim sweep\`, and adds a full report for each
setting.

Examples:
  hearsay sim run examples/scenarios/crash-under-loss.yaml
  hearsay sim run crash.yaml --runs 20 --nodes 50 --csv crash.csv
  hearsay sim run --design ./agent.mjs --topology line,grid --chart a.svg`;

export function registerRun(sim: Command): void {
  const command = sim
    .command('run')
    .description('run a scenario file with several seeds and measure the cluster');
  const seed = new Option('--seed <s>', 'first seed (default: from the file, or 1)');
  seed.argParser(integerBetween(0, SEED_MAX));
  addRunsFlags(command, { ownOptions: workloadOptions(), seed })
    .addOption(maxRunTimeOption())
    .addOption(
      new Option('--live [runs]', 'also run it with real daemons on this machine, and compare')
        .argParser(integerBetween(1, LIVE_RUNS_MAX))
        .preset('1'),
    )
    .addHelpText('after', HELP)
    .action(async (file: string | undefined) => {
      if (!answerLesson(command)) await runAndReport(command, readPlan(command, file));
    });
  addLessonFlags(command);
}

function readPlan(command: Command, file: string | undefined): SweepPlan {
  const [{ live, nodes }, parameters] = [command.opts<RunFlags>(), givenParameters(command)];
  return readScenarioFile(command, file, (data) => {
    if (nodes !== undefined && 'nodes' in data && Array.isArray(data.nodes)) {
      const text = 'the file lists its nodes by name, so edit the file instead';
      exitWithUsageError(command, '--nodes', text);
    }
    const plan = withFieldErrors(command, () => planRuns(command, data, parameters));
    if (live !== undefined) for (const { scenario } of plan.runs) checkLive(scenario, data);
    return plan;
  });
}

/** Without `--vary`, the place of a mistake in the file says more than the settings do. */
function withFieldErrors(command: Command, plan: () => SweepPlan): SweepPlan {
  try {
    return plan();
  } catch (error) {
    const { cause } = error as Error;
    throw cause instanceof FieldError && !command.getOptionValue('vary') ? cause : error;
  }
}

/** Runs a sweep, and reports on each of its settings in full. */
async function runAndReport(command: Command, plan: SweepPlan): Promise<void> {
  const flags = command.opts<RunFlags>();
  const runs = plan.runs.map(({ scenario, ...rest }) => ({
    ...rest,
    scenario: flags.live === undefined ? scenario : withAgentConditions(drawScenario(scenario)),
  }));
  const results = await runScenarios(command, { ...plan, runs });
  const { rows } = results;
  if (rows.length < runs.length || !rows.every(({ details }) => details))
    return printSweep(command, results);
  if (rows.some(({ violations }) => violations > 0)) process.exitCode = ExitCode.Failed;
  const varied = dimensionsOf(rows).map(({ name }) => name);
  const answers = bySetting(rows).map((same) => ({
    setting: pick(same[0]!.settings, varied),
    run: () => answer(plan.runs[same[0]!.run]!.scenario, same, flags),
  }));
  const [titled, key] = [withTitles(results), chosenMeasure(flags, results)];
  return printAnswers(command, answers, {
    table: () => sweepReport(titled, key, flags.lang).table,
    charts: () => timeCharts(titled, key, flags.lang),
  });
}

/** Prints the prediction itself, because real agents take minutes after it. */
async function answer(
  given: Scenario,
  rows: readonly DetailedRow[],
  flags: RunFlags,
): Promise<Answer> {
  const drawn = (seed: number): Scenario => drawScenario({ ...given, seed });
  const [scenario, runs, texts] = [drawn(given.seed), rows.map(resultOf), SIM_TEXTS[flags.lang]];
  const own = ownMeasureNames(runs[0]!);
  const size = { [texts.columns.nodes]: clusterSize(scenario), [texts.columns.runs]: runs.length };
  const footnote = `${scenario.design}, ${settingsText(size)}`;
  const compared = [
    ...new Set([own.filter((key) => key === flags.measure), own, WRITE_MEASURES].flat()),
  ]
    .filter((key) => key in runs[0]!.measures)
    .slice(0, WRITE_MEASURES.length);
  let text = scenarioRunText(given, runs, texts) + unmeasuredText(scenario, runs[0]!, flags.lang);
  printText(flags, text);
  const live = await measureLive(seedsOf(given.seed, flags.live ?? 0).map(drawn), flags.lang);
  if (live.measures.length > 0) {
    const comparison = comparisonText(runs, live, texts);
    printText(flags, comparison);
    text += comparison;
  }
  const summary = runSummary(runs, texts);
  const all = runs.map(({ measures }) => measures);
  return {
    json: [...runs, ...live.measures.map((measures) => ({ live: true, measures }))],
    text: '',
    rows: runs.flatMap(measuredRows),
    ...(compared.length > 0 && { figures: meansOf(all, compared, texts) }),
    report: () => ({
      title: scenario.title ?? texts.run.question,
      summary: sentences([summary, scenario.description ?? '']),
      charts: [
        ...roundCharts(rows, flags.measure, texts),
        ...churnCharts(rows, texts).map((chart) => ({ ...chart, subtitle: summary })),
        ...(own.length > 0 && Object.keys(runs[0]!.spread).length === 0
          ? []
          : [{ ...spreadChart(runs, texts), subtitle: summary }]),
        ...(runs.some(({ spread }) => spread.crash) ? [detectionChart(runs, texts)] : []),
        ...(flags.report === undefined ? [] : timelinesOf(scenario, texts)),
      ].map((chart, i) => (i === 0 ? { ...chart, footnote } : chart)),
      table: text,
    }),
  };
}

/** Explains the rows that a user's file lacks. */
function unmeasuredText({ design }: Scenario, run: MeasuredRun, lang: Language): string {
  const [own, texts, { measures, rounds, spread }] = [ownDesign(), OWN_TEXTS[lang], run];
  if (own?.name !== design) return '';
  const isCombined =
    own.hasValues && 'messagesPerWrite' in measures && !spread.value && !spread.map;
  return (
    (isCombined ? wrapped(texts.combined) : '') +
    (own.hasMembers || rounds ? '' : wrapped(texts.noMembers))
  );
}

/** How the nodes saw one member in the first run, if anything happened in it. */
function timelinesOf(scenario: Scenario, texts: SimTexts): Chart[] {
  const { hasMembers = hasMemberLists(scenario) } = knownDesigns()[scenario.design]!;
  if (scenario.faults.length === 0 || !hasMembers) return [];
  return [
    timelineChart(
      recordTimeline(scenario, undefined, knownDesigns()),
      faultMarks(scenario, texts),
      texts,
    ),
  ];
}

/** Runs the scenarios with real agents, one after the other. */
async function measureLive(scenarios: readonly Scenario[], lang: Language): Promise<LiveRuns> {
  const seconds = scenarios.reduce((sum, { untilMs }) => sum + Math.floor(untilMs / 1000), 0);
  const progress = new Progress(lang, seconds, 'live');
  const all: Measures[] = [];
  for (const scenario of scenarios) {
    progress.show(progress.texts.starting);
    const { measures } = await runLive(
      scenario,
      (run) => startMeasures(run, scenario),
      () => progress.step(),
    );
    all.push(measures);
  }
  progress.clear();
  return { measures: all, load: loadavg()[0]!, cores: availableParallelism() };
}

/** Each run takes as long as the scenario says. */
const LIVE_RUNS_MAX = 1000;

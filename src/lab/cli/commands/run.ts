import { availableParallelism, loadavg } from 'node:os';
import { Option, type Command } from 'commander';
import { hasMemberLists } from '../../measures/spread-tracker.ts';
import { recordTimeline } from '../../scenario/timeline.ts';
import {
  ownMeasureNames,
  startMeasures,
  type MeasuredRun,
  type Measures,
} from '../../scenario/measure-scenario.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import type { Chart } from '../charts/chart.ts';
import { addOutputFlags, checkOutputFlags, printText } from '../runner/result-files.ts';
import { answerEach, type Answer } from '../scenario/answer-each.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import { detectionChart, spreadChart } from '../charts/run-charts.ts';
import { timelineChart } from '../charts/timeline-chart.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError, integerBetween } from '../../../cli/flags.ts';
import { withAgentConditions } from '../live/agent-conditions.ts';
import { checkLive } from '../live/check-live.ts';
import { runLive } from '../live/live-run.ts';
import { faultMarks } from '../reports/replay-text.ts';
import { comparisonText, measuredRows, scenarioRunText } from '../reports/scenario-run-text.ts';
import type { LiveRuns } from '../reports/scenario-run-text.ts';
import type { SimTexts } from '../text/english.ts';
import { runSummary } from '../text/run-summary.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { measureRuns } from '../runner/measure-runs.ts';
import { addLessonFlags, answerLesson } from '../options/lesson-flags.ts';
import { Progress } from '../progress/progress.ts';
import { readScenarioFile, scenarioIn, withOwnDesign } from '../scenario/scenario-file.ts';
import { runsOption, workersOption } from '../options/flags.ts';
import type { Language } from '../../../cli/text/language.ts';
import { isolatedWork, knownDesigns, ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { OWN_TEXTS } from '../own/own-texts.ts';
import { sentences, wrapped } from '../text/results.ts';
import { pick } from '../../runner/experiment.ts';
import { SEED_MAX } from '../../basics/parameter.ts';
import { seedsOf } from '../../runner/plan.ts';
import { settingsApplier, workloadOptions } from '../own/own-settings.ts';
import { checkMeasureNames, meansOf, roundCharts, roundSamples } from '../reports/round-report.ts';
import { addScenarioFlags, scenarioLists, warnIfIgnored } from '../scenario/scenario-flags.ts';
import { clusterSize } from '../../../sim/scenario/scenario-nodes.ts';
import { settingsText } from '../text/settings-table.ts';

interface RunFlags extends OutputFlags {
  readonly runs: number;
  readonly workers: number;
  readonly seed?: number;
  readonly nodes?: number;
  readonly measure?: string;
  readonly live?: number;
}

const RUNS_DEFAULT = 5;
/** For the table that compares settings, after a file's own measures. */
const WRITE_MEASURES = ['messagesPerWrite', 'writeLatencyMedianMs', 'writeLatencyMaxMs'];

const HELP = `
FILE is YAML or JSON that describes a cluster, its network, and a timeline of
faults and commands. See docs/reference/scenarios.md and examples/scenarios/.
Exits with code 1 if a run fails one of the file's checks.

Examples:
  hearsay sim run examples/scenarios/crash-under-loss.yaml
  hearsay sim run crash.yaml --runs 20 --nodes 50 --csv crash.csv
  hearsay sim run --design ./agent.mjs --topology line,grid --chart a.svg`;

export function registerRun(sim: Command): void {
  const command = addOutputFlags(sim.command('run'))
    .argument('[file]', 'a scenario in YAML or JSON')
    .description('run a scenario file with several seeds and measure the cluster')
    .addOption(runsOption().default(RUNS_DEFAULT))
    .option('--seed <s>', 'first seed (default: from the file, or 1)', integerBetween(0, SEED_MAX))
    .addOption(workersOption())
    .addOption(
      new Option('--live [runs]', 'also run it with real daemons on this machine, and compare')
        .argParser(integerBetween(1, LIVE_RUNS_MAX))
        .preset('1'),
    )
    .option('--json', 'print JSON: an array with one object per run')
    .addHelpText('after', HELP)
    .action((file: string | undefined, files: OutputFlags) => {
      if (answerLesson(command)) return undefined;
      checkOutputFlags(command, files);
      const lists = scenarioLists(command);
      const names = lists.map(({ name }) => name);
      const varied = lists.flatMap(({ name, values }) => (values.length > 1 ? name : []));
      if (ownDesign() && names.some((name) => name === 'design' || name === 'intervalMs'))
        exitWithUsageError(
          command,
          '--design',
          'to compare designs or intervals, use `hearsay sim sweep`',
        );
      return answerEach(command, names, (flags: RunFlags) => {
        const scenario = readScenario(command, file, flags, names);
        warnIfIgnored(names, [scenario]);
        return () => answer(scenario, flags, varied);
      });
    });
  const measure = new Option('--measure <name>', 'the measure() value to plot with --chart');
  addOwnDesign(addScenarioFlags(command), ...workloadOptions(), measure);
  addLessonFlags(command);
}

/** Prints the prediction itself, because real agents take minutes after it. */
async function answer(
  given: Scenario,
  flags: RunFlags,
  varied: readonly string[],
): Promise<Answer> {
  const { seed: first = given.seed } = flags;
  const drawn = (seed: number): Scenario => drawScenario({ ...given, seed });
  const scenario = drawn(first);
  const plan = seedsOf(first, flags.runs).map((seed) =>
    flags.live === undefined ? { ...given, seed } : withAgentConditions(drawn(seed)),
  );
  const remedy = plan.length > 1 ? 'fewer' : 'shorter';
  const runs = await measureRuns(isolatedWork(plan), { ...flags, remedy });
  const texts = SIM_TEXTS[flags.lang];
  const print = (text: string): void => printText(flags, text);
  const own = ownMeasureNames(runs[0]!);
  checkMeasureNames(own, varied, flags.measure);
  const size = varied.includes('nodes') ? {} : { [texts.columns.nodes]: clusterSize(scenario) };
  const fixed = settingsText({ ...size, [texts.columns.runs]: runs.length });
  const footnote = `${scenario.design}, ${fixed}`;
  const curves = roundSamples(runs, texts);
  const compared = [...new Set([flags.measure ?? [], own, WRITE_MEASURES].flat())]
    .filter((key) => key in runs[0]!.measures)
    .slice(0, WRITE_MEASURES.length);
  let text = scenarioRunText(scenario, runs, texts) + unmeasuredText(runs[0]!, flags.lang);
  print(text);
  const live = await measureLive(seedsOf(first, flags.live ?? 0).map(drawn), flags.lang);
  if (live.measures.length > 0) {
    const comparison = comparisonText(runs, live, texts);
    print(comparison);
    text += comparison;
  }
  const liveRuns = live.measures.map((measures) => ({ live: true, measures }));
  const isSound = runs.every(
    ({ violations, failure }) => violations.length === 0 && failure === undefined,
  );
  if (!isSound) process.exitCode = ExitCode.Failed;
  return {
    json: [...runs, ...liveRuns],
    text: '',
    rows: runs.flatMap(measuredRows),
    curves,
    ...(compared.length > 0 && {
      figures: meansOf(
        runs.map((run) => run.measures),
        compared,
        texts,
      ),
    }),
    report: () => ({
      title: scenario.title ?? texts.run.question,
      summary: sentences([runSummary(runs, texts), scenario.description ?? '']),
      charts: [
        ...roundCharts(curves, flags.measure, texts),
        ...(own.length > 0 && Object.keys(runs[0]!.spread).length === 0
          ? []
          : [{ ...spreadChart(runs, texts), subtitle: runSummary(runs, texts) }]),
        ...(runs.some(({ spread }) => spread.crash) ? [detectionChart(runs, texts)] : []),
        ...(flags.report === undefined ? [] : timelinesOf(scenario, texts)),
      ].map((chart, i) => (i === 0 ? { ...chart, footnote } : chart)),
      table: text,
    }),
  };
}

/** Explains the rows that a user's file lacks. */
function unmeasuredText({ measures, rounds, spread }: MeasuredRun, lang: Language): string {
  const [own, texts] = [ownDesign(), OWN_TEXTS[lang]];
  const isCombined =
    own?.hasValues && 'messagesPerWrite' in measures && !spread.value && !spread.map;
  return (
    (isCombined ? wrapped(texts.combined) : '') +
    (own?.hasMembers === false && !rounds ? wrapped(texts.noMembers) : '')
  );
}

function readScenario(
  command: Command,
  file: string | undefined,
  flags: RunFlags,
  names: readonly string[],
): Scenario {
  const { live, nodes } = flags;
  return readScenarioFile(command, file, (data) => {
    if (nodes !== undefined && 'nodes' in data && Array.isArray(data.nodes)) {
      const text = 'the file lists its nodes by name, so edit the file instead';
      exitWithUsageError(command, '--nodes', text);
    }
    const written = withOwnDesign('scenario' in data ? (data.scenario as object) : data);
    const scenario = scenarioIn(
      data,
      settingsApplier(command, ownDesign())(written, pick(flags, names)),
    );
    if (live !== undefined) checkLive(scenario, data);
    return scenario;
  });
}

/** How the nodes saw one member in the first run, if anything happened in it. */
function timelinesOf(scenario: Scenario, texts: SimTexts): Chart[] {
  if (scenario.faults.length === 0 || !(ownDesign()?.hasMembers ?? hasMemberLists(scenario)))
    return [];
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

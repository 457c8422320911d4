import { expectedMeasures, isUnexpected } from '../../scenario/theory.ts';
import { mean, median, sorted } from '../../basics/statistics.ts';
import {
  ownMeasureNames,
  type MeasuredRun,
  type Measures,
} from '../../scenario/measure-scenario.ts';
import type { Row } from '../../../core/table.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { messageName } from '../../../cluster/counter-names.ts';
import { churnExplanation } from '../text/churn-text.ts';
import type { SimTexts } from '../text/english.ts';
import { measureTable, type MeasuredValues } from '../text/measure-table.ts';
import { needsRow, shownMeasure, shownMeasures } from '../text/measures.ts';
import { scenarioReasons } from '../text/reasons.ts';
import { scenarioText } from './replay-text.ts';
import { alignedTable, numberText, runLabel, wrapped } from '../text/results.ts';
import { curvesText, runSummary } from '../text/run-summary.ts';
import { warningsFor } from '../text/warnings.ts';
import { setupOf } from '../../scenario/setup.ts';
import { isBound, mainMeasure } from '../../sweep/sweep-summary.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import { printable } from '../../../core/printable.ts';
import { happenedFaults } from '../../measures/lasting-faults.ts';
import { roundsText } from './round-report.ts';

const VIOLATIONS_SHOWN = 5;
/** Smaller shares of the bytes are shown together. */
const PERCENT_MIN = 5;

/** The measures of all runs in a table, and the violated checks. */
export function scenarioRunText(
  given: Scenario,
  runs: readonly MeasuredRun[],
  texts: SimTexts,
): string {
  const [scenario, setup] = [drawScenario(given), setupOf(given)];
  const { title, design } = scenario;
  const warned = runs.map(({ measures }) => ({ measures, setup }));
  const theory = expectedMeasures(scenario);
  const own = ownMeasureNames(runs[0]!).map((key) => shownMeasure(key, texts));
  const measures = [...own, ...shownMeasures(texts)]
    .filter(({ key }) => runs.some((run) => needsRow(key, run.measures[key])))
    .map((shown) => ({
      ...shown,
      values: runs.map((run) => run.measures[shown.key] ?? null),
      isBound: isBound(runs, shown.key),
      theory: theory[shown.key],
    }));
  const summary = runSummary(runs, texts);
  return [
    title === undefined ? '' : `${title}\n`,
    `${texts.system(design)}, ${scenarioText(scenario, texts)}\n\n`,
    roundsText(runs, texts),
    measureTable(measures, runs.length, texts),
    ...measures.map((measure) => theoryText(measure, texts)),
    commandsText(runs, texts),
    curvesText(runs, texts),
    `\n${wrapped(texts.run.bytes(bytesByMessage(runs, texts)))}`,
    runLabel(runs, texts),
    verdictText(scenario, runs, texts),
    measures.some(({ key }) => key.includes('Known')) ? wrapped(texts.run.explanation) : '',
    measures.some(({ key }) => key.includes('Typical')) ? wrapped(texts.run.typical) : '',
    measures.some(({ key }) => key === 'resurrections') ? wrapped(texts.run.resurrection) : '',
    scenario.faults.some(({ type }) => type === 'power-off') ? wrapped(texts.run.powerOff) : '',
    wrapped(churnExplanation(scenario, runs, texts)),
    runs.length > 1 ? wrapped(texts.statistics) : '',
    summary && `\n${wrapped(summary)}`,
    ...scenarioReasons(scenario, runs, texts).map(wrapped),
    ...warningsFor(mainMeasure(runs)).others.map((warning) => wrapped(warning(warned, texts))),
  ].join('');
}

/** One row for each command, with the means of the runs. */
function commandsText(runs: readonly MeasuredRun[], { columns }: SimTexts): string {
  const all = runs.flatMap(({ commands = {} }) => Object.entries(commands));
  const perRun = (counts: readonly number[]): number =>
    Math.ceil((10 * counts.reduce((a, b) => a + b, 0)) / runs.length) / 10;
  const rows = Array.from(
    Map.groupBy(all, ([name]) => name),
    ([name, results]): Row => {
      const refusals = results.flatMap(([, { refused }]) => Object.entries(refused));
      return {
        [columns.command]: name,
        [columns.calls]: perRun(results.map(([, { calls }]) => calls)),
        [columns.refused]: perRun(refusals.map(([, count]) => count)),
        [columns.reasons]: [...new Set(refusals.map(([reason]) => reason))].join(', ') || null,
      };
    },
  );
  return rows.length === 0 ? '' : `\n${alignedTable(rows)}`;
}

/** The formula of the theory for a measure, and if the mean contradicts it. */
function theoryText({ label, theory, values }: MeasuredValues, { run }: SimTexts): string {
  if (theory === undefined) return '';
  const found = sorted(values.filter((value) => value !== null));
  const contradiction = isUnexpected(theory, found)
    ? run.contradiction(mean(found) > theory.high)
    : '';
  return `\n${wrapped(run.theory(label, theory.formula) + contradiction)}`;
}

/** The types of messages that need the most bytes over all runs: `ping 43`, in percent. */
function bytesByMessage(runs: readonly MeasuredRun[], { run }: SimTexts): string[] {
  const bytes = new Map<string, number>();
  for (const [type, total] of runs.flatMap(({ messages }) => Object.entries(messages))) {
    bytes.set(type, (bytes.get(type) ?? 0) + total.bytes);
  }
  const all = [...bytes.values()].reduce((a, b) => a + b, 0);
  const shares = [...bytes]
    .toSorted(([, a], [, b]) => b - a)
    .map(([type, sum]) => [messageName(type), Math.round((100 * sum) / all)] as const)
    .filter(([, percent]) => percent >= PERCENT_MIN);
  const rest = 100 - shares.reduce((sum, [, percent]) => sum + percent, 0);
  const texts = [...shares, ...(rest > 0 ? [[run.otherMessages, rest] as const] : [])];
  return texts.map((part) => part.join(' '));
}

/** Runs with real agents, and the load of the machine at their end. */
export interface LiveRuns {
  readonly measures: readonly Measures[];
  readonly load: number;
  readonly cores: number;
}

/** The medians of the simulated runs beside those of real agents. */
export function comparisonText(
  runs: readonly MeasuredRun[],
  { measures: live, load, cores }: LiveRuns,
  texts: SimTexts,
): string {
  const { columns, run } = texts;
  const simulated = runs.map(({ measures }) => measures);
  const shown = shownMeasures(texts)
    .filter(({ key }) => live.some((measures) => key in measures))
    .filter(({ key }) => [...live, ...simulated].some((measures) => needsRow(key, measures[key])));
  const rows = shown.map(({ digits, key, label }): Row => {
    const [predicted, real] = [valuesOf(simulated, key), valuesOf(live, key)];
    const text = (value = Number.NaN): string | null => numberText(value, digits);
    const [low, middle, high] = [predicted[0], median(predicted), predicted.at(-1)].map(text);
    const shownReal = text(median(real));
    const isOutside = Number(shownReal) < Number(low) || Number(shownReal) > Number(high);
    return {
      [columns.measure]: label,
      [columns.predicted]: middle ?? null,
      [columns.range]: predicted.length === 0 ? null : `${low}–${high}`,
      [columns.live]: shownReal,
      [columns.ratio]: numberText(median(real) / median(predicted), 2),
      '': isOutside && real.length > 0 && predicted.length > 0 ? '!' : '',
    };
  });
  const busy = load > cores ? `\n${wrapped(run.busy(load.toFixed(1), cores))}` : '';
  const explanation = wrapped(run.comparisonExplanation);
  return `\n${run.comparison(live.length)}\n\n${alignedTable(rows)}\n${explanation}${busy}`;
}

function valuesOf(runs: readonly Measures[], key: string): ReturnType<typeof sorted> {
  return sorted(runs.map((measures) => measures[key] ?? null).filter((value) => value !== null));
}

/** One line of the CSV file, or one for each round of a user's own measures. */
export function measuredRows(run: MeasuredRun): Row[] {
  const { seed, measures, messages, violations, traceHash } = run;
  const totals = Object.entries(messages).flatMap(([type, { count, bytes }]) => [
    [`messages.${type}.count`, count],
    [`messages.${type}.bytes`, bytes],
  ]);
  const row = {
    ...measures,
    violations: violations.length,
    traceHash,
    ...Object.fromEntries(totals),
  };
  return (
    run.rounds?.map(({ round, ...own }) => ({ seed, round, ...row, ...own })) ?? [{ seed, ...row }]
  );
}

/** The violations, what was checked, and under which faults. */
function verdictText(scenario: Scenario, runs: readonly MeasuredRun[], texts: SimTexts): string {
  const { moreViolations, violation, violations: countText } = texts.run;
  const lines = runs.flatMap(({ seed, violations, failure }) => [
    ...violations.map(({ atMs, checker, node, text }) => {
      const start = `${texts.seeds(seed, seed)}, ${Math.round(atMs)} ms`;
      return `${start}: ${violation(checker, node)}: ${text}`;
    }),
    ...(failure === undefined ? [] : [`${texts.seeds(seed, seed)}: ${failure.text}`]),
  ]);
  const more = lines.length - VIOLATIONS_SHOWN;
  const { checked = [] } = runs[0]!;
  if (lines.length + checked.length === 0) return `${wrapped(texts.run.unchecked)}\n`;
  const violations = [
    countText(lines.length),
    ...lines.slice(0, VIOLATIONS_SHOWN).map((line) => printable(line.replaceAll(/\s+/g, ' '))),
    ...(more > 0 ? [moreViolations(more)] : []),
  ];
  const names = checked.length > 0 ? `${texts.run.checked(checked)} ` : '';
  return `${violations.join('\n')}\n${wrapped(names + texts.run.faults(faultTypes(scenario)))}\n`;
}

function faultTypes(scenario: Scenario): string[] {
  const { latency: _, ...network } = scenario.network;
  const types = [
    ...Object.entries(network).flatMap(([type, amount]) => (amount ? type : [])),
    ...happenedFaults(scenario).map(({ type }) => type),
  ];
  return [...new Set(types)].filter((type) => !/^(command|heal|resume|feed)$/.test(type));
}

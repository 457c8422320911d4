/** Runs one stop of the tour, and checks its claim. */
import type { Language } from '../../../cli/text/language.ts';
import type { Row } from '../../../core/table.ts';
import { readList, type Parameter } from '../../basics/parameter.ts';
import { mean } from '../../basics/statistics.ts';
import { cpuMs } from '../../pool/cpu-time.ts';
import { planExperiment } from '../../runner/plan.ts';
import { experimentWork } from '../../runner/work.ts';
import type { Chart } from '../charts/chart.ts';
import { VIEWS } from '../experiments/views.ts';
import { measureRuns } from '../runner/measure-runs.ts';
import { measuresOf, samplesOf, type Shown } from '../runner/shown.ts';
import { flagsText, settingsTable } from '../text/settings-table.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { CHART_TEXTS } from './chart-texts.ts';
import { quantityText } from './quantities.ts';
import { STOP_CHARTS } from './stop-charts.ts';
import { STOPS, type Stop, type StopName } from './stops.ts';
import { TOUR_TEXTS, type StopTexts } from './tour-texts.ts';

export interface TourOptions {
  readonly lang: Language;
  readonly seed: number;
  readonly workers: number;
}

export interface Visit {
  readonly stop: StopName;
  readonly claim: string;
  readonly holds: boolean;
  readonly result: string;
  readonly figures: Readonly<Record<string, number>>;
  readonly command: string;
  readonly table: string;
  readonly chart: Chart;
}

/** The ordinary command that performs the same runs. */
export function commandOf(name: StopName, seed = 1): string {
  const { experiment, runs = null, settings } = STOPS[name];
  const flags = flagsText({ ...settings, runs, seed: seed === 1 ? null : seed });
  return `hearsay sim ${experiment} ${flags}`.trim();
}

export async function runStop(
  name: StopName,
  { lang, seed, workers }: TourOptions,
): Promise<Shown> {
  const stop = STOPS[name];
  const { view } = await VIEWS[stop.experiment]();
  const parameters: Readonly<Record<string, Parameter>> = { ...view.experiment.parameters };
  const given = mapValues(stop.settings, (text, key) => readList(parameters[key]!, text));
  const request = { name: stop.experiment, given, runs: stop.runs, seed };
  const { runs: planned, varied } = planExperiment(view.experiment, request);
  const work = experimentWork(view.experiment, planned, { cpuMs });
  const runs = await measureRuns(work, { lang, workers });
  return { given, varied, runs, view, lang, texts: SIM_TEXTS[lang] };
}

export function describeStop(name: StopName, shown: Shown): Visit {
  const { lang, runs, texts, varied, view } = shown;
  const stop: Stop = STOPS[name];
  const words: StopTexts = TOUR_TEXTS[lang].stops[name];
  const values = mapValues(stop.figures, ([measure, where]) => valuesOf(shown, measure, where));
  const figures = mapValues(values, meanOf);
  // A mean that leaves out unfinished runs proves nothing.
  const isWhole = Object.values(values).every(
    (all) => new Set(all.map((one) => typeof one)).size === 1,
  );
  const holds = isWhole && stop.holds(figures);
  const result = words.result(
    mapValues(stop.figures, ([measure], figure) => quantityText(figures[figure]!, measure, lang)),
  );
  const measures = measuresOf(shown, [...new Set(Object.values(stop.figures).map(([key]) => key))]);
  const samples = samplesOf(shown, [...new Set([...varied, ...(view.experiment.by ?? [])])]);
  return {
    stop: name,
    claim: words.claim,
    holds,
    result: holds ? result : `${TOUR_TEXTS[lang].unsupported} ${result}`,
    figures,
    command: commandOf(name, runs[0]!.seed) + (lang === 'zh' ? ' --lang zh' : ''),
    table: settingsTable(samples, measures, texts, false),
    chart: chartOf(name, shown),
  };
}

function chartOf(name: StopName, shown: Shown): Chart {
  const { lang, runs } = shown;
  const texts = CHART_TEXTS[lang];
  const data = {
    lang,
    results: runs.map(({ result }) => result),
    numbersOf: (setting: string) => [
      ...new Set(runs.map(({ settings }) => Number((settings as Row)[setting]))),
    ],
    meanOf: (measure: string, where: Row) => meanOf(valuesOf(shown, measure, where)),
  };
  const seeds = new Set(runs.map(({ seed }) => seed));
  return { title: '', caption: texts.means(seeds.size), spec: STOP_CHARTS[name](data, texts) };
}

function meanOf(values: readonly unknown[]): number {
  return mean(values.filter((one) => typeof one === 'number'));
}

function valuesOf({ runs, view: { experiment } }: Shown, measure: string, where: Row): unknown[] {
  return runs
    .flatMap(({ result, settings }) =>
      (experiment.samples?.(result) ?? [result as Row].flat()).map((one): Row => ({
        ...one,
        ...settings,
      })),
    )
    .filter((row) => Object.entries(where).every(([key, value]) => row[key] === value))
    .map((row) => row[measure]);
}

function mapValues<T, U>(
  record: Readonly<Record<string, T>>,
  map: (value: T, key: string) => U,
): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}

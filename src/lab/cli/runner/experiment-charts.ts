/** The standard charts of an experiment. */
import { summarize, xAxisOf, type SettingResult } from '../../sweep/sweep-summary.ts';
import type { Chart } from '../charts/chart.ts';
import { barRows } from '../charts/row-charts.ts';
import { lineChart, settingCharts } from '../charts/setting-charts.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { curveSamples, formulas, label, measuresOf, type Shown } from './shown.ts';

/** What the report says about the results. */
export interface ChartTexts {
  readonly question: string;
  /** The result in one sentence. Empty if there is nothing to say. */
  readonly finding: string;
  /** The settings that all runs share. */
  readonly fixed: string;
  readonly caveats: readonly string[];
}

/** @param isChosen the user picked the first measure with `--measure` */
export function experimentCharts(
  shown: Shown,
  samples: readonly SettingResult[],
  measures: readonly ShownMeasure[],
  isChosen: boolean,
  { caveats, finding, fixed, question }: ChartTexts,
): Chart[] {
  const together = isChosen ? [] : tradeOffOf(shown, samples);
  const [first, ...others] = chartsOf(shown, samples, measures, together, isChosen);
  const drawn = first!.hasTheory ? formulas(shown, measures.slice(0, 1)) : [];
  const footnote = [...drawn, ...caveats, fixed].join('\n');
  const title = isChosen && xAxisOf(samples) ? first!.title : question;
  return [{ ...first!, title, subtitle: finding, footnote }, ...others];
}

/** The measures that belong together, if settings are compared. Each has a value. */
function tradeOffOf(shown: Shown, samples: readonly SettingResult[]): ShownMeasure[] {
  const keys = shown.varied.length > 0 ? (shown.view.tradeOff ?? []) : [];
  return measuresOf(shown, keys).filter(({ key }) =>
    samples.some(({ measures }) => typeof measures[key] === 'number'),
  );
}

/** A number that the user varied goes on the x axis. Without one, time does. */
function chartsOf(
  shown: Shown,
  samples: readonly SettingResult[],
  measures: readonly ShownMeasure[],
  together: readonly ShownMeasure[],
  isChosen: boolean,
): Chart[] {
  const { given, lang, texts, view } = shown;
  const isSingle = Object.keys(samples[0]!.settings).length === 0;
  const charts = isSingle ? [] : settingCharts(samples, measures, texts, together);
  const lists = Object.values<readonly unknown[]>({ ...given });
  const hasAxis = lists.some((list) => typeof list[1] === 'number');
  if (!isSingle && (hasAxis || isChosen)) return charts;
  const steps = curveSamples(shown);
  const [x] = Object.keys(steps[0]?.settings ?? {});
  const spec =
    view.chart?.(shown, lang) ??
    (x && lineChart(steps, x, measuresOf(shown, ['curve'])[0]!, texts).spec) ??
    (isSingle && barsOf(shown, samples, measures[0]!));
  return spec
    ? [{ title: '', caption: x ? texts.sweep.medians : view[lang].about, spec }, ...charts]
    : charts;
}

/** The main measure of a single setting. A time is drawn with the other times. */
function barsOf(
  shown: Shown,
  samples: readonly SettingResult[],
  main: ShownMeasure,
): Chart['spec'] {
  const times = Object.keys(shown.view.experiment.measures).filter((key) => key.endsWith('Ms'));
  const bars = (times.includes(main.key) ? times : [main.key]).map((key) => {
    const { found, mean: value } = summarize(samples, key)[0]!;
    return { row: label(shown, key), value: found > 0 ? value : null };
  });
  return barRows(bars, shown.texts.columns.mean);
}

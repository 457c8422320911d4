/** Compares settings in charts: a number that varies is the x axis, the rest lines and panels. */
import { pick } from '../../runner/experiment.ts';
import { dimensionsOf, xAxisOf } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from '../text/english.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { settingsText } from '../text/settings-table.ts';
import type { Chart } from './chart.ts';
import { COLOURS_MAX, lineView } from './line-view.ts';
import { inPanels, pointsOf, withFittedSlopes, type Samples } from './setting-points.ts';
import { unitsOf } from '../text/setting-units.ts';
import { barChart, heatMap } from './value-charts.ts';

/** More lines than this are split into panels, if several settings make them. */
const MIXED_LINES_MAX = 4;
/** Pixels for a single plot, and for each of several that stand side by side. */
const SIZES = { alone: { width: 480, height: 260 }, together: { width: 230, height: 300 } };

/** @param together measures that share the first chart */
export function settingCharts(
  samples: Samples,
  measures: readonly ShownMeasure[],
  texts: SimTexts,
  together: readonly ShownMeasure[] = [],
): Chart[] {
  const units = unitsOf(samples, texts);
  const others = measures.filter(({ key }) => !together.some((one) => one.key === key));
  const x = xAxisOf(samples);
  if (x === undefined) return [barChart(samples, [...together, ...others], units, texts)];
  const y = dimensionsOf(samples).find(
    ({ name, values }) => name !== x && typeof values[0] === 'number',
  );
  return [
    ...(together.length > 0 ? [lineChart(samples, x, together, texts)] : []),
    ...others.map((measure) => lineChart(samples, x, measure, texts)),
    ...(y ? [heatMap(samples, [x, y.name], measures[0]!, units, texts)] : []),
  ];
}

/** Several measures get a plot each, with the same x axis and legend. */
export function lineChart(
  samples: Samples,
  x: string,
  measure: ShownMeasure | readonly ShownMeasure[],
  texts: SimTexts,
): Chart {
  const measures = [measure].flat();
  const units = unitsOf(samples, texts);
  const lines = lineNames(samples, x);
  const legend = lines.map((name) => units(name).title).join(', ');
  const views = measures.map((one) => {
    const points = pointsOf(samples, one.key, { x, lines, units });
    return lineView(withFittedSlopes(points, x === texts.columns.nodes), one, units(x), legend);
  });
  const { height, width } = views.length > 1 ? SIZES.together : SIZES.alone;
  const specs = views.map(({ layer, values }) => inPanels(values, { height, layer }, width));
  const marks = new Set(views.flatMap((view) => view.marks));
  const { caption, title } = texts.sweep.lineChart;
  return {
    title: title(measures.map(({ label }) => label).join(' / '), units(x).title),
    caption: caption(marks),
    hasTheory: marks.has('theory') || marks.has('slope'),
    spec:
      specs.length === 1
        ? specs[0]!
        : { ['facet' in specs[0]! ? 'vconcat' : 'hconcat']: specs, spacing: 30 },
  };
}

/** The settings that tell lines apart. The others make panels. */
function lineNames(samples: Samples, x: string): string[] {
  const others = dimensionsOf(samples).filter(({ name }) => name !== x);
  const names = others.map(({ name }) => name);
  const { size } = new Set(samples.map(({ settings }) => settingsText(pick(settings, names))));
  const isRagged = others.some(({ values }) => values.includes('-'));
  if (size <= (isRagged ? COLOURS_MAX : MIXED_LINES_MAX)) return names;
  return [others.reduce((a, b) => (b.values.length > a.values.length ? b : a)).name];
}

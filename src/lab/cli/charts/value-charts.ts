/** Charts that print the value of each setting: heat maps and bars. */
import type { SimTexts } from '../text/english.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { numberText, withBound } from '../text/results.ts';
import type { Chart } from './chart.ts';
import { BAR_SHARE, ROW_HEIGHT } from './row-charts.ts';
import { inPanels, MODEL_KEY, pointsOf, type Point, type Samples } from './setting-points.ts';
import type { Units } from '../text/setting-units.ts';

/** A cell for each pair of values, shaded by the measure. */
export function heatMap(
  samples: Samples,
  [first, second]: readonly [string, string],
  { digits, key, label }: ShownMeasure,
  units: Units,
  texts: SimTexts,
): Chart {
  const values = pointsOf(samples, key, { x: first, lines: [second], units }).map((point) => ({
    ...point,
    text: meanText(point, digits),
  }));
  const { suffix, title } = units(first);
  const axis = { labelAngle: 0, labelExpr: `datum.label + ${JSON.stringify(suffix)}` };
  const x = { field: 'x', title, type: 'ordinal', axis };
  const y = { field: 'line', title: units(second).title, type: 'ordinal', sort: null };
  const color = {
    field: 'mean',
    type: 'quantitative',
    title: null,
    scale: { scheme: 'blues', domainMin: 0 },
  };
  const text = { x, y, text: { field: 'text' } };
  const layer = [
    { mark: 'rect', encoding: { x, y, color } },
    {
      mark: { type: 'text', color: '#000', stroke: '#fff', strokeWidth: 3, strokeOpacity: 0.8 },
      encoding: text,
    },
    { mark: { type: 'text', color: '#000' }, encoding: text },
  ];
  return {
    title: texts.sweep.heatMap.title(label),
    caption: withStarExplained(texts.sweep.heatMap.caption, samples, texts),
    spec: inPanels(values, { height: { step: 36 }, layer }),
  };
}

/** A bar for each setting, such as a design, and a panel for each measure. */
export function barChart(
  samples: Samples,
  measures: readonly ShownMeasure[],
  units: Units,
  texts: SimTexts,
): Chart {
  const { caption, title } = texts.sweep.comparisonChart;
  const vconcat = measures.map((measure) => barsOf(samples, measure, units));
  return { title, caption: withStarExplained(caption, samples, texts), spec: { vconcat } };
}

function barsOf(samples: Samples, { digits, key, label }: ShownMeasure, units: Units): object {
  const lines = Object.keys(samples[0]!.settings);
  const values = pointsOf(samples, key, { lines, units }).map((point) => ({
    setting: point.line,
    mean: point.mean ?? 0,
    low: point.low,
    high: point.high ?? 0,
    text: meanText(point, digits) + (point.mean !== null && point.part ? ` (${point.part})` : ''),
  }));
  const most = Math.max(...values.map(({ high }) => high));
  const scale = {
    domain: [Math.min(0, ...values.map(({ low }) => low ?? 0)), most > 0 ? most : 1],
  };
  const x = { type: 'quantitative', title: null, scale, axis: { tickCount: 5 } };
  const y = { field: 'setting', type: 'nominal', title: null, sort: null };
  return {
    title: { text: label, fontSize: 12, fontWeight: 'normal', offset: 4 },
    width: 480,
    height: { step: ROW_HEIGHT },
    data: { values },
    layer: [
      {
        mark: { type: 'bar', height: { band: BAR_SHARE } },
        encoding: { x: { ...x, field: 'mean' }, y, color: { ...y, legend: null } },
      },
      {
        mark: { type: 'rule', color: 'currentColor' },
        encoding: { y, x: { ...x, field: 'low' }, x2: { field: 'high' } },
      },
      {
        mark: { type: 'text', align: 'left', dx: 6, color: 'currentColor' },
        encoding: { y, x: { ...x, field: 'high' }, text: { field: 'text' } },
      },
    ],
  };
}

function meanText({ isBound, isModel, mean }: Point, digits: number): string {
  if (mean === null) return '–';
  return `${withBound(numberText(mean, digits), isBound)}${isModel ? '*' : ''}`;
}

function withStarExplained(caption: string, samples: Samples, texts: SimTexts): string {
  const hasModel = samples.some(({ measures }) => measures[MODEL_KEY] === 1);
  return hasModel ? `${caption} ${texts.sweep.starred}` : caption;
}

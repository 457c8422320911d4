import { summarize, type SettingSummary } from '../../sweep/sweep-summary.ts';
import type { SweepParameter } from '../../sweep/sweep-plan.ts';
import type { SweepResults, SweepRow } from '../../sweep/sweep-results.ts';
import type { SimTexts } from '../text/english.ts';
import { shownMeasure, type ShownMeasure } from '../text/measures.ts';
import { panelsBy, type Chart } from './chart.ts';
import { BAR_SHARE, ROW_HEIGHT } from './row-charts.ts';

/** The charts that suit the parameters of a sweep. */
export function sweepCharts(
  { head, rows }: SweepResults,
  measure: ShownMeasure,
  texts: SimTexts,
): Chart[] {
  const { parameters } = head;
  const others = SIDE_MEASURES.filter((key) => key !== measure.key).map((key) =>
    shownMeasure(key, texts),
  );
  if (!isNumeric(parameters[0]!)) return [comparisonChart(rows, [measure, ...others], texts)];
  const lines = [measure, ...others.slice(0, 1)].map((shown) =>
    lineChart(summarize(rows, shown.key), parameters, shown, texts),
  );
  const hasMap = parameters.length > 1 && parameters.slice(0, 2).every(isNumeric);
  const map = hasMap ? [heatMap(summarize(rows, measure.key), parameters, measure, texts)] : [];
  return [...lines, ...map];
}

/** Shown beside the chosen measure: the traffic first. */
const SIDE_MEASURES = [
  'bytesPerNodePerSecond',
  'messagesPerNodePerSecond',
  'falseSuspicions',
  'falseDeaths',
];

/** A line for each value of the second parameter, over the first. */
function lineChart(
  summaries: readonly SettingSummary[],
  parameters: readonly SweepParameter[],
  { label }: ShownMeasure,
  texts: SimTexts,
): Chart {
  const [first, second] = parameters;
  const values = summaries
    .filter(({ found }) => found > 0)
    .map(({ settings, mean, deviation }) => ({
      ...settings,
      panel: panelOf(settings, parameters),
      mean,
      low: Math.max(0, mean - (deviation || 0)),
      high: mean + (deviation || 0),
    }));
  const x = {
    field: first!.name,
    type: 'quantitative',
    scale: { nice: false, ...(isWide(first!) ? { type: 'log' } : { zero: false }) },
    axis: { values: first!.values, format: first!.name === 'loss' ? '~%' : ',~r' },
  };
  const color = second && {
    color: { field: second.name, type: 'nominal', sort: null, legend: { symbolOpacity: 1 } },
  };
  const shape = second && { shape: { field: second.name, type: 'nominal', sort: null } };
  const y = { type: 'quantitative', title: label };
  const layer = [
    {
      mark: { type: 'area', opacity: 0.2 },
      encoding: { x, y: { ...y, field: 'low' }, y2: { field: 'high' }, ...color },
    },
    {
      mark: { type: 'line', point: { size: 50 } },
      encoding: { x, y: { ...y, field: 'mean' }, ...color, ...shape },
    },
  ];
  return {
    title: texts.sweep.lineChart.title(label, first!.name),
    caption: texts.sweep.lineChart.caption,
    spec: { data: { values }, ...panels(parameters, values, { height: 260, layer }) },
  };
}

/** A field for each pair of values, shaded by the measure. */
function heatMap(
  summaries: readonly SettingSummary[],
  parameters: readonly SweepParameter[],
  { digits, label }: ShownMeasure,
  texts: SimTexts,
): Chart {
  const [first, second] = parameters;
  const values = summaries
    .filter(({ found }) => found > 0)
    .map(({ settings, mean }) => ({
      ...settings,
      panel: panelOf(settings, parameters),
      mean,
      text: mean.toFixed(digits),
    }));
  const x = { field: first!.name, type: 'ordinal', axis: { labelAngle: 0 } };
  const y = { field: second!.name, type: 'ordinal' };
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
    caption: texts.sweep.heatMap.caption,
    spec: { data: { values }, ...panels(parameters, values, { height: { step: 36 }, layer }) },
  };
}

/** One picture, or a panel for each combination of the third and further parameters. */
function panels(
  parameters: readonly SweepParameter[],
  values: readonly { readonly panel: string }[],
  spec: object,
): object {
  if (parameters.length < 3) return { width: 480, ...spec };
  return { columns: 2, facet: panelsBy('panel', values), spec: { width: 300, ...spec } };
}

function panelOf(
  settings: SettingSummary['settings'],
  parameters: readonly SweepParameter[],
): string {
  return parameters
    .slice(2)
    .map(({ name }) => `${name} ${settings[name]}`)
    .join(', ');
}

function isNumeric({ values }: SweepParameter): boolean {
  return values.every((value) => typeof value === 'number');
}

/** True if a logarithmic axis shows the values better. */
function isWide({ values }: SweepParameter): boolean {
  const numbers = values as readonly number[];
  const least = Math.min(...numbers);
  return least > 0 && Math.max(...numbers) >= 10 * least;
}

/** A bar for each setting, such as a design, and a panel with its own scale for each measure. */
function comparisonChart(
  rows: readonly SweepRow[],
  measures: readonly ShownMeasure[],
  texts: SimTexts,
): Chart {
  const { caption, title } = texts.sweep.comparisonChart;
  return { title, caption, spec: { vconcat: measures.map((measure) => barsOf(rows, measure)) } };
}

function barsOf(rows: readonly SweepRow[], { digits, key, label }: ShownMeasure): object {
  const values = summarize(rows, key).map(({ settings, mean, deviation }) => ({
    setting: Object.values(settings).join(', '),
    mean: Number.isNaN(mean) ? 0 : mean,
    low: Math.max(0, mean - (deviation || 0)),
    high: mean + (deviation || 0) || 0,
    text: Number.isNaN(mean) ? '–' : mean.toFixed(digits),
  }));
  const most = Math.max(...values.map(({ high }) => high));
  const scale = { domain: [0, most || 1] };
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

/** Compares settings in charts: a number that varies is the x axis, the rest lines and panels. */
import { bySetting, pick } from '../../runner/experiment.ts';
import { dimensionsOf, summarize, xAxisOf } from '../../sweep/sweep-summary.ts';
import type { SettingResult } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from '../text/english.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { settingsText } from '../text/settings-table.ts';
import { panelsBy, type Chart } from './chart.ts';
import { BAR_SHARE, ROW_HEIGHT } from './row-charts.ts';
import { ANY_SCALE, numberText } from '../text/results.ts';
import { sorted } from '../../statistics.ts';

type Samples = readonly SettingResult[];

/** More lines than this are split into panels, if several settings make them. */
const MIXED_LINES_MAX = 4;
/** The size of the palette. */
const COLOURS_MAX = 8;
/** With more values on the x axis, they get no markers or ticks of their own. */
const MARKERS_MAX = 12;
/** Pixels for one line of text. */
const MISSING_ROW_HEIGHT = 16;
const LOG_LOW = 'datum.low > datum.least / 2 ? datum.low : datum.least || datum.mean';
/** None is dotted, because that stands for theory. */
const DASHES = [
  [1, 0],
  [12, 4],
  [6, 4],
  [12, 3, 4, 3],
];

/** The key under which a sample has the predicted value of a measure. */
export function theoryKey(measure: string): string {
  return `${measure} in theory`;
}

export function settingCharts(
  samples: Samples,
  measures: readonly ShownMeasure[],
  texts: SimTexts,
): Chart[] {
  const x = xAxisOf(samples);
  if (x === undefined) {
    const vconcat = measures.map((measure) => barsOf(samples, measure));
    return [{ ...texts.sweep.comparisonChart, spec: { vconcat } }];
  }
  const y = dimensionsOf(samples).find(
    ({ name, values }) => name !== x && typeof values[0] === 'number',
  );
  return [
    ...measures.map((measure) => lineChart(samples, x, measure, texts)),
    ...(y ? [heatMap(samples, [x, y.name], measures[0]!, texts)] : []),
  ];
}

export function lineChart(
  samples: Samples,
  name: string,
  { digits, key, label }: ShownMeasure,
  texts: SimTexts,
): Chart {
  const lines = lineNames(samples, name);
  const points = pointsOf(samples, key, name, lines);
  const xs = [...new Set(points.map((point) => Number(point.x)))];
  const isLog = key !== 'curve' && needsLogScale(points.flatMap(({ mean }) => mean ?? []));
  const values = points.filter(({ mean }) => !isLog || mean !== 0);
  const hasMarkers = xs.length <= MARKERS_MAX;
  const x = xEncoding(xs, name, name === texts.columns.loss);
  const scale = isLog ? { type: 'log' } : {};
  const y = (field: string): object => ({
    field,
    type: 'quantitative',
    title: label,
    scale,
    axis: { format: digits === ANY_SCALE ? (isLog ? '~e' : ',~g') : ',~r', tickCount: 6 },
  });
  const sort = [...new Set(values.map(({ line }) => line))];
  const symbol = !hasMarkers && { symbolType: 'stroke', symbolSize: 400 };
  const legend = lines.length > 0 ? { ...symbol, symbolOpacity: 1, labelLimit: 0 } : null;
  const shape = { field: 'line', type: 'nominal', title: lines.join(', '), sort, legend };
  const color = { ...shape, ...(sort.length > COLOURS_MAX && { scale: { scheme: 'viridis' } }) };
  const hasBand = values.some(({ high, low }) => high !== low);
  const hasTheory = new Set(values.flatMap((one) => (one.theory === null ? [] : one.x))).size > 1;
  const isPartial = values.some(({ part }) => part !== '');
  const layer = [
    hasBand && {
      // On a logarithmic axis, an interval that nears 0 ends at the lowest run.
      transform: [{ calculate: isLog ? LOG_LOW : 'datum.low', as: 'from' }],
      mark: { type: 'area', opacity: 0.2 },
      encoding: { x, y: y('from'), y2: { field: 'high' }, color },
    },
    {
      mark: { type: 'line', point: hasMarkers && { size: 50 } },
      encoding: {
        x,
        y: y('mean'),
        color,
        ...(hasMarkers ? { shape } : { strokeDash: { ...shape, scale: { range: DASHES } } }),
      },
    },
    hasTheory && {
      mark: { type: 'line', strokeDash: [1, 4], strokeCap: 'round' },
      encoding: { x, y: y('theory'), color },
    },
    isPartial && {
      mark: { type: 'text', dy: -10 },
      encoding: { x, y: y('mean'), color, text: { field: 'part' } },
    },
    ...missingLayers(values, { x, color }, hasMarkers ? { shape } : {}),
  ].filter(Boolean);
  const { caption, title } = texts.sweep.lineChart;
  return {
    title: title(label, name),
    caption: caption(hasBand, hasTheory, isPartial),
    hasTheory,
    spec: inPanels(values, { height: 260, layer }),
  };
}

/** Marks points without a value above the plot, in a separate row for each line. */
function missingLayers(points: readonly Point[], encoding: object, marker: object): object[] {
  const lines = new Set(points.flatMap(({ line, mean }) => (mean === null ? line : [])));
  return [...lines].flatMap((line, i) => {
    const transform = [{ filter: `datum.mean === null && datum.line === ${JSON.stringify(line)}` }];
    const inRow = { ...encoding, y: { value: -MISSING_ROW_HEIGHT * (i + 1) } };
    return [
      {
        transform,
        mark: { type: 'point', filled: true, size: 50, opacity: 1 },
        encoding: { ...inRow, ...marker },
      },
      {
        transform,
        mark: { type: 'text', align: 'left', dx: 7 },
        encoding: { ...inRow, text: { field: 'part' } },
      },
    ];
  });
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

interface Point extends Record<'mean' | 'low' | 'high' | 'least' | 'theory', number | null> {
  readonly x: unknown;
  readonly line: string;
  readonly panel: string;
  /** Such as `2/5` if some runs have no value; otherwise empty. */
  readonly part: string;
}

function pointsOf(samples: Samples, key: string, x: string, lines: readonly string[]): Point[] {
  const panels = dimensionsOf(samples)
    .map(({ name }) => name)
    .filter((name) => name !== x && !lines.includes(name));
  const theory = summarize(samples, theoryKey(key));
  const groups = bySetting(samples);
  const orNull = (value: number): number | null => (Number.isNaN(value) ? null : value);
  return summarize(samples, key).map(({ confidence, found, mean, runs, settings }, i) => ({
    x: settings[x],
    line: lines
      .map((name) => settings[name])
      .filter((value) => value !== '-')
      .join(', '),
    panel: settingsText(pick(settings, panels)),
    mean: orNull(mean),
    low: orNull(lowerBound(mean, confidence)),
    high: orNull(mean + (confidence || 0)),
    least: orNull(sorted(groups[i]!.flatMap(({ measures }) => measures[key] ?? []))[0] ?? mean),
    theory: orNull(theory[i]!.mean),
    part: found < runs ? `${found}/${runs}` : '',
  }));
}

/** Keeps the interval of a count or a time from reaching below 0. */
function lowerBound(mean: number, confidence: number): number {
  return Math.max(mean < 0 ? -Infinity : 0, mean - (confidence || 0));
}

/** The axis is logarithmic if the values are far apart, and not evenly spaced. */
function xEncoding(xs: readonly number[], title: string, isShare: boolean): object {
  const values = xs.toSorted((a, b) => a - b);
  const gaps = values.slice(1).map((value, i) => value - values[i]!);
  const isLog = spans(values, 10) && (gaps.length === 1 || spans(gaps, 2));
  const ticks = values.length <= MARKERS_MAX ? { values } : { tickCount: isLog ? 4 : 10 };
  return {
    field: 'x',
    type: 'quantitative',
    title,
    scale: { type: isLog ? 'log' : 'linear', domain: [values[0], values.at(-1)], nice: false },
    axis: { ...ticks, format: isShare ? '~%' : ',.10~r' },
  };
}

/** An error that decays exponentially may end at exactly 0, which is then left out. */
function needsLogScale(values: readonly number[]): boolean {
  return spans(values, 300) || spans(values.filter(Boolean), 1e9);
}

/** True if all values are positive, and the largest is at least `factor` times the smallest. */
function spans(values: readonly number[], factor: number): boolean {
  const least = values.reduce((a, b) => Math.min(a, b), Infinity);
  return least > 0 && values.some((value) => value >= factor * least);
}

/** A cell for each pair of values, shaded by the measure. */
function heatMap(
  samples: Samples,
  [first, second]: readonly [string, string],
  { digits, key, label }: ShownMeasure,
  texts: SimTexts,
): Chart {
  const values = pointsOf(samples, key, first, [second]).map((point) => ({
    ...point,
    text: numberText(point.mean ?? Number.NaN, digits) ?? '–',
  }));
  const x = { field: 'x', title: first, type: 'ordinal', axis: { labelAngle: 0 } };
  const y = { field: 'line', title: second, type: 'ordinal', sort: null };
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
    spec: inPanels(values, { height: { step: 36 }, layer }),
  };
}

function inPanels(values: readonly Point[], spec: object): Chart['spec'] {
  const { size } = new Set(values.map(({ panel }) => panel));
  if (size === 1) return { data: { values }, width: 480, ...spec };
  const facet = panelsBy('panel', values);
  return {
    data: { values },
    columns: size % 3 === 0 ? 3 : 2,
    facet,
    spec: { width: 260, ...spec },
  };
}

/** A bar for each setting, such as a design. */
function barsOf(samples: Samples, { digits, key, label }: ShownMeasure): object {
  const values = summarize(samples, key).map(({ confidence, found, mean, runs, settings }) => ({
    setting: Object.values(settings)
      .filter((value) => value !== '-')
      .join(', '),
    mean: Number.isNaN(mean) ? 0 : mean,
    low: lowerBound(mean, confidence),
    high: mean + (confidence || 0) || 0,
    text:
      found === 0 ? '–' : numberText(mean, digits)! + (found < runs ? ` (${found}/${runs})` : ''),
  }));
  const most = Math.max(...values.map(({ high }) => high));
  const scale = {
    domain: [Math.min(0, ...values.map(({ low }) => low || 0)), most > 0 ? most : 1],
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

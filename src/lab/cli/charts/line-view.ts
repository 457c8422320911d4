/** Draws points as lines, with their confidence intervals and their theory. */
import { ANY_SCALE } from '../../runner/experiment.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { PAPER } from './chart.ts';
import { scalesOf, symlogTicks, xScaleOf, type Scale, type Scales } from './scales.ts';
import { byLine, type Point } from './setting-points.ts';
import type { Unit } from '../text/setting-units.ts';

/** The size of the palette. */
export const COLOURS_MAX = 8;
/** With more values on the x axis, they get no markers or ticks of their own. */
const MARKERS_MAX = 12;
/** Pixels for one line of text. */
const MISSING_ROW_HEIGHT = 16;
/** None is dotted, because that stands for theory. */
const DASHES = [
  [1, 0],
  [12, 4],
  [6, 4],
  [12, 3, 4, 3],
];

/** The marks that a caption must explain. */
export type LineMark = 'band' | 'theory' | 'slope' | 'model' | 'partial';

export interface LineView {
  /** The points that the axes can show. */
  readonly values: readonly Point[];
  readonly layer: readonly unknown[];
  readonly marks: readonly LineMark[];
}

/** @param legendTitle empty if there is only one line */
export function lineView(
  points: readonly Point[],
  measure: ShownMeasure,
  unit: Unit,
  legendTitle: string,
): LineView {
  const xs = [...new Set(points.map((point) => point.x))];
  const lines = byLine(points).map((line) =>
    line.flatMap(({ mean, x }) => (mean === null ? [] : { x, y: mean })),
  );
  const scales = scalesOf(xs, measure.key === 'curve' ? [] : lines);
  const isLog = scales.y === 'log';
  const values = points.filter(({ mean }) => !isLog || mean !== 0);
  const hasMarkers = xs.length <= MARKERS_MAX;
  const x = xEncoding(xs, unit, scales.x);
  const yAxis = yEncoding(values, measure, scales.y);
  const y = (field: string): object => ({ field, ...yAxis });
  const sort = [...new Set(values.map(({ line }) => line))];
  const symbol = !hasMarkers && { symbolType: 'stroke', symbolSize: 400 };
  const legend = legendTitle === '' ? null : { ...symbol, symbolOpacity: 1, labelLimit: 0 };
  const shape = { field: 'line', type: 'nominal', title: legendTitle, sort, legend };
  const color = { ...shape, ...(sort.length > COLOURS_MAX && { scale: { scheme: 'viridis' } }) };
  const marker = hasMarkers ? { shape } : {};
  const marks = marksOf(values);
  const layer = [
    marks.includes('band') && {
      transform: [{ calculate: isLog ? lowOnLogAxis(values) : 'datum.low', as: 'from' }],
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
    (marks.includes('theory') || marks.includes('slope')) &&
      theoryLayer(values, { x, y: y('theory') }, color),
    marks.includes('model') && {
      transform: [{ filter: 'datum.isModel' }],
      mark: {
        type: 'point',
        fill: PAPER,
        size: hasMarkers ? 60 : 20,
        strokeWidth: 1.5,
        opacity: 1,
      },
      encoding: { x, y: y('mean'), color, ...marker },
    },
    marks.includes('partial') && {
      mark: { type: 'text', dy: -10 },
      encoding: { x, y: y('mean'), color, text: { field: 'part' } },
    },
    ...missingLayers(values, { x, color }, marker),
  ].filter(Boolean);
  return { values, layer, marks };
}

/** A logarithmic axis has no 0, so a band ends at the axis: the power of ten below all lines. */
function lowOnLogAxis(points: readonly Point[]): string {
  const drawn = points.flatMap(({ mean, theory }) => [mean || Infinity, theory || Infinity]);
  const power = Math.floor(Math.log10(drawn.reduce((a, b) => Math.min(a, b))));
  return `datum.low === null ? null : max(datum.low, 1e${power})`;
}

function marksOf(points: readonly Point[]): LineMark[] {
  const isDrawn = (some: readonly Point[]): boolean =>
    new Set(some.flatMap(({ theory, x }) => (theory === null ? [] : x))).size > 1;
  const marks: Record<LineMark, boolean> = {
    band: points.some(({ high, low }) => high !== low),
    theory: isDrawn(points.filter(({ isSlope }) => !isSlope)),
    slope: isDrawn(points.filter(({ isSlope }) => isSlope)),
    model: points.some(({ isModel }) => isModel),
    partial: points.some(({ part }) => part !== ''),
  };
  return (Object.keys(marks) as LineMark[]).filter((mark) => marks[mark]);
}

/** A theory that is the same for all lines has none of their colours. */
function theoryLayer(points: readonly Point[], encoding: object, color: object): object {
  const mark = { type: 'line', strokeDash: [1, 4], strokeCap: 'round' };
  const places = [...Map.groupBy(points, ({ panel, x }) => `${x} ${panel}`).values()];
  const isShared = places.every((same) => same.every(({ theory }) => theory === same[0]!.theory));
  return isShared
    ? {
        mark: { ...mark, color: 'currentColor' },
        encoding: { ...encoding, detail: { field: 'line' } },
      }
    : { mark, encoding: { ...encoding, color } };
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

function xEncoding(xs: readonly number[], { suffix, title }: Unit, type: Scale): object {
  const values = xs.toSorted((a, b) => a - b);
  // On a linear axis, values such as 10, 100 and 1000 are too close together to be its ticks.
  const isCrowded = type === 'linear' && xScaleOf(values) === 'log';
  const hasOwnTicks = values.length <= MARKERS_MAX && !isCrowded;
  return {
    field: 'x',
    type: 'quantitative',
    title,
    scale: { type, domain: [isCrowded ? 0 : values[0], values.at(-1)], nice: false },
    axis: {
      ...(hasOwnTicks ? { values } : { tickCount: type === 'log' ? 4 : 10 }),
      format: ',.10~r',
      labelExpr: `datum.label && datum.label + ${JSON.stringify(suffix)}`,
    },
  };
}

function yEncoding(
  points: readonly Point[],
  { digits, label }: ShownMeasure,
  type: Scales['y'],
): object {
  const sizes = points.flatMap(({ mean }) => (mean ? Math.abs(mean) : []));
  const isExtreme = digits === ANY_SCALE && sizes.some((size) => size < 1e-3 || size >= 1e8);
  const format = isExtreme ? (type === 'linear' ? ',~g' : '~e') : ',~r';
  const encoding = { type: 'quantitative', title: label };
  if (type === 'symlog') {
    const values = symlogTicks(points.flatMap(({ high, mean }) => [mean ?? 0, high ?? 0]));
    const scale = { type, constant: values[1]! / 2, domain: [0, values.at(-1)] };
    return { ...encoding, scale, axis: { values, format } };
  }
  const isZero = points.every(({ mean, theory }) => !mean && !theory);
  const scale = { type, ...(isZero && { domain: [0, 1] }) };
  return { ...encoding, scale, axis: { format, tickCount: 6 } };
}

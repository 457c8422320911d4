/** Views in Vega-Lite with a named row for each thing that is compared. */
import { rounded } from '../text/results.ts';

type View = Readonly<Record<string, unknown>>;

export interface RowValue {
  readonly row: string;
  /** Null: there is none. */
  readonly value: number | null;
  /** Text beside a bar. Default: the value. */
  readonly text?: string;
  /** Rows of the same kind share a colour. */
  readonly kind?: string;
}

export interface RowPoint extends RowValue {
  readonly kind: string;
}

export interface RowPhase {
  readonly row: string;
  readonly phase: string;
  readonly from: number;
  readonly to: number;
}

export interface PhaseOptions {
  /** Title of the axis. */
  readonly title: string;
  readonly phases: readonly string[];
  readonly end: number;
  /** Texts at the right end of rows. */
  readonly notes?: readonly { readonly row: string; readonly text: string }[];
  /** A dashed line across all rows. */
  readonly mark?: { readonly at: number; readonly text: string };
}

export const ROW_HEIGHT = 26;
export const BAR_SHARE = 0.7;
const WIDTH = 400;
const POWERS_OF_TEN = Array.from({ length: 13 }, (_, power) => 10 ** power);
const SIZE = { width: WIDTH, height: { step: ROW_HEIGHT } };
const ROW = { field: 'row', type: 'nominal', title: null, sort: null, axis: { labelLimit: 0 } };
const LEGEND = { orient: 'bottom', title: null, symbolOpacity: 1, labelLimit: 0, columns: 2 };

/** One or two points in each row, with different colours and shapes. */
export function pointRows(points: readonly RowPoint[], title: string): View {
  const x = { field: 'value', type: 'quantitative', title };
  const kinds = [...new Set(points.map(({ kind }) => kind))];
  const kind = { field: 'kind', type: 'nominal', sort: kinds, legend: LEGEND };
  return {
    ...SIZE,
    data: { values: points },
    layer: [
      {
        mark: { type: 'line', color: '#808080', opacity: 0.6 },
        encoding: { x, y: ROW, detail: ROW },
      },
      {
        mark: { type: 'point', filled: true, size: 110, opacity: 1 },
        encoding: {
          x,
          y: ROW,
          color: { ...kind, scale: { domain: kinds, range: ['#0072b2', '#e69f00'] } },
          shape: { ...kind, scale: { domain: kinds, range: ['circle', 'diamond'] } },
        },
      },
    ],
  };
}

/** A bar in each row, with its value. */
export function barRows(rows: readonly RowValue[], title: string): View {
  const values = rows.map(({ kind, row, text, value }) => ({
    row,
    kind,
    value: value ?? 0,
    text: text ?? rounded(value)?.toLocaleString('en') ?? '–',
  }));
  // With whole ticks, an axis that ends below 1 would show nothing but 0.
  const most = Math.max(...values.map(({ value }) => value));
  const axis = most > 0 && most < 1 ? { tickCount: 5 } : { tickMinStep: 1 };
  const x = { field: 'value', type: 'quantitative', title, axis };
  const color = { field: 'kind', type: 'nominal', sort: null, legend: null };
  return {
    ...SIZE,
    data: { values },
    encoding: { x, y: ROW },
    layer: [
      {
        mark: { type: 'bar', color: '#0072b2', height: { band: BAR_SHARE } },
        ...(rows.some(({ kind }) => kind) && { encoding: { color } }),
      },
      {
        mark: { type: 'text', align: 'left', dx: 6, color: 'currentColor' },
        encoding: { text: { field: 'text' } },
      },
    ],
  };
}

/** Panels of labelled points on one logarithmic axis, for values too far apart for bars. */
export function logRows(
  panels: readonly { readonly title: string; readonly rows: readonly RowValue[] }[],
  title: string,
): View {
  const all = panels.flatMap(({ rows }) => rows.flatMap(({ value }) => value || []));
  const scale = { type: 'log', domain: [Math.min(...all) / 3, Math.max(...all) * 10], nice: false };
  const color = { field: 'row', type: 'nominal', sort: null, legend: null };
  const vconcat = panels.map(({ rows, title: text }, i) => {
    const isLast = i === panels.length - 1;
    const axis = {
      values: POWERS_OF_TEN,
      format: '~s',
      ...(!isLast && { labels: false, title: null }),
    };
    return {
      ...SIZE,
      title: { text, fontSize: 12, offset: 4, frame: 'group' },
      data: { values: rows },
      encoding: { x: { field: 'value', type: 'quantitative', title, scale, axis }, y: ROW },
      layer: [
        { mark: { type: 'point', filled: true, size: 130, opacity: 1 }, encoding: { color } },
        {
          mark: { type: 'text', align: 'left', dx: 10, color: 'currentColor' },
          encoding: { text: { field: 'text' } },
        },
      ],
    };
  });
  return { vconcat, spacing: 12 };
}

/** Up to four phases over time in each row. */
export function phaseRows(rows: readonly RowPhase[], options: PhaseOptions): View {
  const { end, mark, notes = [], phases, title } = options;
  const scale = { domain: [0, end], nice: false };
  const x = { field: 'from', type: 'quantitative', title, scale };
  const colours = { domain: phases, range: PHASE_COLOURS };
  const color = { field: 'phase', type: 'nominal', legend: LEGEND, scale: colours };
  return {
    ...SIZE,
    layer: [
      {
        data: { values: rows.filter(({ from, to }) => to > from) },
        mark: { type: 'bar', height: { band: BAR_SHARE } },
        encoding: { x, x2: { field: 'to' }, y: ROW, color },
      },
      {
        data: { values: notes.map((note) => ({ ...note, from: end })) },
        mark: { type: 'text', align: 'right', dx: -6, color: '#fff' },
        encoding: { x, y: ROW, text: { field: 'text' } },
      },
      ...(mark === undefined ? [] : [markLayer(mark, x)]),
    ],
  };
}

/** A dashed vertical line with a label. `x` encodes the field `from`. */
export function markLayer({ at, text }: NonNullable<PhaseOptions['mark']>, x: object): View {
  const label = { type: 'text', align: 'left', dx: 4, dy: -6, color: 'currentColor' };
  const encoding = { x, y: { value: 0 }, text: { field: 'text' } };
  return {
    data: { values: [{ from: at, text }] },
    layer: [
      { mark: { type: 'rule', color: 'currentColor', strokeDash: [4, 3] }, encoding: { x } },
      { mark: label, encoding },
    ],
  };
}

/** Different in brightness, too. */
const PHASE_COLOURS = ['#e69f00', '#56b4e9', '#a33b00', '#009e73'];

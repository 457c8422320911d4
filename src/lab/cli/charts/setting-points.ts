/** The data of a chart that compares settings: one point for each of them. */
import { bySetting } from '../../runner/experiment.ts';
import { mean as meanOf } from '../../basics/statistics.ts';
import { dimensionsOf, isBound, summarize, type SettingResult } from '../../sweep/sweep-summary.ts';
import { panelsBy, type Chart } from './chart.ts';
import { inUnit, valueText, type Units } from '../text/setting-units.ts';

export type Samples = readonly SettingResult[];

/** The key under which a sample has the predicted value of a measure. */
export function theoryKey(measure: string): string {
  return `${measure} in theory`;
}

/** The key that is 1 in a sample if that prediction holds only up to a constant. */
export function slopeKey(measure: string): string {
  return `${measure} up to a constant`;
}

/** The key that is 1 in a sample that a model estimated. */
export const MODEL_KEY = 'from a model';

export interface Point extends Record<'mean' | 'low' | 'high' | 'theory', number | null> {
  /** In the unit of the axis. */
  readonly x: number;
  readonly line: string;
  readonly panel: string;
  /** Such as `2/5` if some runs have no value; otherwise empty. */
  readonly part: string;
  readonly isBound: boolean;
  readonly isModel: boolean;
  /** True if `theory` lacks an unknown constant. */
  readonly isSlope: boolean;
}

/** The settings on the x axis and in the legend. The others make panels. */
export interface Layout {
  readonly x?: string;
  readonly lines: readonly string[];
  readonly units: Units;
}

export function pointsOf(samples: Samples, key: string, { lines, units, x }: Layout): Point[] {
  const panels = dimensionsOf(samples)
    .map(({ name }) => name)
    .filter((name) => name !== x && !lines.includes(name));
  const theory = summarize(samples, theoryKey(key));
  const groups = bySetting(samples);
  const orNull = (value: number): number | null => (Number.isNaN(value) ? null : value);
  return summarize(samples, key).map(({ confidence, found, mean, runs, settings }, i) => {
    const isSet = (name: string): boolean => settings[name] !== '-';
    const text = (name: string): string => valueText(settings[name], units(name));
    const all = groups[i]!.map(({ measures }) => measures);
    return {
      x: x === undefined ? i : inUnit(Number(settings[x]), units(x)),
      line: lines.filter(isSet).map(text).join(', '),
      panel: panels
        .filter(isSet)
        .map((name) => `${units(name).title} ${text(name)}`)
        .join(', '),
      mean: orNull(mean),
      // The interval of a count or a time doesn't reach below 0.
      low: orNull(Math.max(mean < 0 ? -Infinity : 0, mean - (confidence || 0))),
      high: orNull(mean + (confidence || 0)),
      theory: orNull(theory[i]!.mean),
      part: found < runs ? `${found}/${runs}` : '',
      isBound: isBound(groups[i]!, key),
      isModel: all.some((one) => one[MODEL_KEY] === 1),
      isSlope: all.some((one) => one[slopeKey(key)] === 1),
    };
  });
}

export function byLine(points: readonly Point[]): Point[][] {
  return [...Map.groupBy(points, ({ line, panel }) => JSON.stringify([line, panel])).values()];
}

/**
 * Fits the unknown constant of a formula to each line, by least squares.
 *
 * @param isBySize x is the cluster size. The constant can depend on any other setting, so along
 *   those, such a formula predicts nothing and is left out.
 */
export function withFittedSlopes(points: readonly Point[], isBySize: boolean): Point[] {
  return byLine(points).flatMap((line) => {
    const gaps = line.flatMap(({ isSlope, mean, theory }) =>
      isSlope && mean !== null ? mean - theory! : [],
    );
    const constant = isBySize && gaps.length > 1 ? meanOf(gaps) : Number.NaN;
    return line.map((point) => {
      const theory = point.theory! + constant;
      return point.isSlope ? { ...point, theory: theory > 0 ? theory : null } : point;
    });
  });
}

/** Repeats the view for each panel. `width` applies if there is only one. */
export function inPanels(values: readonly Point[], spec: object, width = 480): Chart['spec'] {
  const { size } = new Set(values.map(({ panel }) => panel));
  if (size === 1) return { data: { values }, width, ...spec };
  const facet = panelsBy('panel', values);
  return {
    data: { values },
    columns: size % 3 === 0 ? 3 : 2,
    facet,
    spacing: { row: 20, column: 40 }, // Keeps the labels of neighboring x axes apart.
    spec: { width: 260, ...spec },
  };
}

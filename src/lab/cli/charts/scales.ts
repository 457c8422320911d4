/** Chooses between linear and logarithmic axes, so that growth looks like what it is. */
import { mean, median, sorted } from '../../basics/statistics.ts';

export type Scale = 'linear' | 'log';

export interface Scales {
  readonly x: Scale;
  /** `symlog` is logarithmic too, but has a place for 0. */
  readonly y: Scale | 'symlog';
}

type Line = readonly { readonly x: number; readonly y: number }[];

/** Share of the plot's height. A line that sags more than this looks like exponential growth. */
const SAG_MAX = 0.1;

/**
 * A logarithmic x axis straightens logarithmic growth, but bends linear growth upwards. Such lines
 * get a logarithmic y axis too, or two linear axes if they aren't proportional to x.
 */
export function scalesOf(xs: readonly number[], lines: readonly Line[]): Scales {
  const ys = lines.flatMap((line) => line.map(({ y }) => y));
  const usual: Scales = { x: xScaleOf(xs), y: yScaleOf(ys) };
  // On a linear axis, the lowest of lines that are far apart would look like 0.
  const highest = lines.map((line) => Math.max(...line.map(({ y }) => y)));
  if (spans(ys, 1) && spans(highest, 20) && spans(xs, 4)) return { x: 'log', y: 'log' };
  if (usual.x === 'linear' || usual.y !== 'linear') return usual;
  const both: Scales[] = spans(ys, 1) ? [{ x: 'log', y: 'log' }] : [];
  const isStraight = (scales: Scales): boolean =>
    lines.every((line) => sagOf(line, ys, scales) <= SAG_MAX);
  return [usual, ...both].find(isStraight) ?? { x: 'linear', y: 'linear' };
}

/** Logarithmic if the values are far apart, and not evenly spaced. */
export function xScaleOf(xs: readonly number[]): Scale {
  const values = xs.toSorted((a, b) => a - b);
  const gaps = values.slice(1).map((value, i) => value - values[i]!);
  return spans(values, 10) && (gaps.length === 1 || spans(gaps, 2)) ? 'log' : 'linear';
}

/** Mean distance of a rising line below the straight line between its ends. */
function sagOf(line: Line, ys: readonly number[], scales: Scales): number {
  const place = (scale: Scales['y'], value: number): number =>
    scale === 'log' ? Math.log10(value) : value;
  const points = line
    .map(({ x, y }) => ({ x: place(scales.x, x), y: place(scales.y, y) }))
    .toSorted((a, b) => a.x - b.x);
  const [first, last] = [points[0]!, points.at(-1)!];
  if (points.length < 3 || last.y <= first.y) return 0;
  const slope = (last.y - first.y) / (last.x - first.x);
  const below = points.slice(1, -1).map(({ x, y }) => first.y + slope * (x - first.x) - y);
  const heights = ys.map((y) => place(scales.y, y)).concat(scales.y === 'linear' ? 0 : []);
  const height =
    heights.reduce((a, b) => Math.max(a, b)) - heights.reduce((a, b) => Math.min(a, b));
  return mean(below) / height;
}

function yScaleOf(values: readonly number[]): Scales['y'] {
  const others = values.filter(Boolean);
  // An error that decays exponentially may end at exactly 0, which is then left out.
  if (spans(values, 300) || spans(others, 1e9)) return 'log';
  // Rare events, such as false positives: on a linear axis, most points would look like 0.
  const typical = median(sorted(values));
  const isSkewed = spans(others, 30) && others.some((value) => value > 30 * typical);
  return isSkewed && others.length < values.length ? 'symlog' : 'linear';
}

/** The ticks of a `symlog` axis: 0, and the powers of ten that enclose the other values. */
export function symlogTicks(values: readonly number[]): number[] {
  const powers = sorted(values.filter((value) => value > 0).map(Math.log10));
  const [from, to] = [Math.floor(powers[0]!), Math.ceil(powers.at(-1)!)];
  return [0, ...Array.from({ length: to - from + 1 }, (_, i) => Number(`1e${from + i}`))];
}

/** True if all values are positive, and the largest is at least `factor` times the smallest. */
function spans(values: readonly number[], factor: number): boolean {
  const least = values.reduce((a, b) => Math.min(a, b), Infinity);
  return least > 0 && values.some((value) => value >= factor * least);
}

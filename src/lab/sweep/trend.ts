/** Decides which trend a series of means supports, if any. */
import { exp, ln } from '../../core/index.ts';
import { couldBeEqual, mean, type Estimate } from '../basics/statistics.ts';

/** The mean of one setting. A series is ordered by `x`. */
export interface TrendPoint extends Estimate {
  readonly x: number;
}

/** What multiplying `x` by a factor does: it adds `amount`, or multiplies by it. */
export interface Growth {
  readonly type: 'logarithmic' | 'power';
  readonly amount: number;
}

/** Five values in random order are sorted one way or the other with a probability below 2 %. */
const SINGLE_RUNS_MIN = 5;
/** A fitted curve may miss a mean by this share of the larger end, plus its interval. */
const MISS_SHARE_MAX = 0.1;

/**
 * True if the confidence intervals don't overlap; single runs never differ clearly. This is
 * stricter than a t-test, because a table offers many pairs to compare.
 */
export function differsClearly(a: Estimate, b: Estimate): boolean {
  return Math.abs(a.mean - b.mean) > a.confidence + b.confidence;
}

/**
 * True if a t-test finds no difference between any two means. A gap can be too large for this and
 * too small for `differsClearly`, and then supports neither statement.
 */
export function couldBeNoise(means: readonly Estimate[]): boolean {
  return means.every((a) => means.every((b) => couldBeEqual(a, b)));
}

/** The direction of all series, or 0. If one has a clear trend, the others need only a t-test. */
export function sharedDirection(series: readonly (readonly TrendPoint[])[]): number {
  const clear = series.map(directionOf).find((direction) => direction !== 0) ?? 0;
  const follows = (first: TrendPoint, last: TrendPoint): boolean =>
    Math.sign(last.mean - first.mean) === clear && !couldBeEqual(first, last);
  const isShared = series.every(
    (points) => directionOf(points) === clear || follows(points[0]!, points.at(-1)!),
  );
  return isShared ? clear : 0;
}

/** 1 if the series rises, −1 if it falls, and 0 if it turns around or could be noise. */
function directionOf(points: readonly TrendPoint[]): number {
  const [first, last] = [points[0]!, points.at(-1)!];
  const sign = Math.sign(last.mean - first.mean);
  const pairs = points.flatMap((a, i) => points.slice(i + 1).map((b) => [a, b] as const));
  const along = (a: TrendPoint, b: TrendPoint): number => sign * (b.mean - a.mean);
  const isSupported = points.some(({ confidence }) => Number.isNaN(confidence))
    ? points.length >= SINGLE_RUNS_MIN && pairs.every(([a, b]) => along(a, b) > 0)
    : differsClearly(first, last) &&
      !pairs.some(([a, b]) => along(a, b) < 0 && differsClearly(a, b));
  return isSupported ? sign : 0;
}

/** A peak or a low. It lies somewhere from `from` to `to`, whose means could be equal to it. */
export interface Turn {
  readonly isPeak: boolean;
  readonly from: number;
  readonly to: number;
}

/** Where a series that clearly rises and then clearly falls has its peak, or the reverse. */
export function turnOf(points: readonly TrendPoint[]): Turn | undefined {
  const turns = points.slice(1, -1).flatMap((point, i) => {
    const before = directionOf(points.slice(0, i + 2));
    const after = directionOf(points.slice(i + 1));
    return before * after === -1 ? { ...point, isPeak: before === 1 } : [];
  });
  const [turn] = turns.toSorted((a, b) => (a.isPeak ? b.mean - a.mean : a.mean - b.mean));
  if (turn === undefined) return undefined;
  const ties = points.filter(
    (point) => point.x === turn.x || (point.found > 1 && couldBeEqual(point, turn)),
  );
  return { isPeak: turn.isPeak, from: ties[0]!.x, to: ties.at(-1)!.x };
}

/** Names a law only if it fits and the other doesn't. Needs three points that span the factor. */
export function growthOf(points: readonly TrendPoint[], factor: number): Growth | undefined {
  if (points.length < 3 || points.at(-1)!.x < factor * points[0]!.x) return undefined;
  if (directionOf(points) !== 1 || points[0]!.mean <= 0) return undefined;
  const logarithmic = fit(points, Number, Number);
  const power = fit(points, ln, exp);
  const decades = ln(factor) / ln(10);
  if (power.miss <= 1 && logarithmic.miss > 1)
    return { type: 'power', amount: exp(decades * power.slope) };
  // A small power stays close to any logarithm, so only the intervals can tell them apart.
  if (logarithmic.miss < Math.min(1, power.miss) && power.missesInterval)
    return { type: 'logarithmic', amount: decades * logarithmic.slope };
  return undefined;
}

/** The first `x` at which a series has made this share of its whole change. */
export function xAtShare(points: readonly TrendPoint[], share: number): number {
  const change = (point: TrendPoint): number => point.mean - points[0]!.mean;
  return points.find((point) => change(point) / change(points.at(-1)!) >= share)!.x;
}

/**
 * Fits `scale(mean)` to a straight line over log10(x) by least squares. `miss` is the worst error,
 * relative to what is tolerated.
 */
function fit(
  points: readonly TrendPoint[],
  scale: (value: number) => number,
  unscale: (value: number) => number,
): { readonly slope: number; readonly miss: number; readonly missesInterval: boolean } {
  const xs = points.map(({ x }) => ln(x) / ln(10));
  const ys = points.map((point) => scale(point.mean));
  const [meanX, meanY] = [mean(xs), mean(ys)];
  const slope =
    mean(xs.map((x, i) => (x - meanX) * (ys[i]! - meanY))) / mean(xs.map((x) => (x - meanX) ** 2));
  const tolerated = MISS_SHARE_MAX * Math.max(points[0]!.mean, points.at(-1)!.mean);
  const errors = points.map((one, i) =>
    Math.abs(unscale(meanY + slope * (xs[i]! - meanX)) - one.mean),
  );
  const misses = points.map(({ confidence }, i) => errors[i]! / (tolerated + (confidence || 0)));
  const missesInterval = points.some(({ confidence }, i) => errors[i]! > (confidence || tolerated));
  return { slope, miss: Math.max(...misses), missesInterval };
}

/**
 * Exact statistics of samples.
 *
 * Quantiles interpolate linearly between order statistics (Hyndman and Fan 1996, type 7, the
 * default of NumPy and R).
 */

/** Measured values in ascending order. */
export function sorted(values: Iterable<number>): Float64Array {
  return Float64Array.from(values).sort();
}

/**
 * The `share` quantile of sorted values; NaN if there are none.
 *
 * @param share 0 … 1; 0.5 is the median
 */
export function quantile(values: Float64Array, share: number): number {
  const at = share * (values.length - 1);
  const below = values[Math.floor(at)];
  const above = values[Math.ceil(at)];
  if (below === undefined || above === undefined) return Number.NaN;
  // Avoids a subtraction of infinite values.
  return below === above ? below : below + (above - below) * (at - Math.floor(at));
}

export function median(values: Float64Array): number {
  return quantile(values, 0.5);
}

/** NaN if there are no values. */
export function mean(values: ArrayLike<number>): number {
  let sum = 0;
  for (let i = 0; i < values.length; i++) sum += values[i]!;
  return sum / values.length;
}

/** Sample standard deviation (n − 1); NaN for fewer than two values. */
export function deviation(values: ArrayLike<number>): number {
  if (values.length < 2) return Number.NaN;
  const middle = mean(values);
  let squares = 0;
  for (let i = 0; i < values.length; i++) squares += (values[i]! - middle) ** 2;
  return Math.sqrt(squares / (values.length - 1));
}

/**
 * Half-width of the 95 % confidence interval of the mean, using Student's t distribution; NaN for
 * fewer than two values.
 */
export function confidence95(values: ArrayLike<number>): number {
  return (studentT(values.length - 1) * deviation(values)) / Math.sqrt(values.length);
}

/**
 * The same for a named measure. A count of rounds is a time that was rounded up, so a few runs
 * often agree by chance. Its variance is taken to be at least that of rounding, which is 1/12.
 */
export function confidenceOf(measure: string, values: ArrayLike<number>): number {
  const isRounded =
    /rounds?$|^lastTold$/i.test(measure) &&
    Array.from(values).every((value) => Number.isInteger(value) && value > 0);
  const least = isRounded ? studentT(values.length - 1) / Math.sqrt(12 * values.length) : 0;
  return Math.max(confidence95(values), least);
}

/** A mean of `found` values, with the half-width of its 95 % confidence interval. */
export interface Estimate {
  readonly mean: number;
  readonly confidence: number;
  readonly found: number;
}

/**
 * True unless Welch's t-test finds the means different at the 5 % level. Also true if either has
 * only one value.
 */
export function couldBeEqual(a: Estimate, b: Estimate): boolean {
  const varianceOf = ({ confidence, found }: Estimate): number =>
    (confidence / studentT(found - 1)) ** 2;
  const [u, v] = [varianceOf(a), varianceOf(b)];
  const freedom = (u + v) ** 2 / (u ** 2 / (a.found - 1) + v ** 2 / (b.found - 1)) || 1;
  return !(Math.abs(a.mean - b.mean) > studentT(Math.ceil(freedom)) * Math.sqrt(u + v));
}

/** The 97.5 % quantile of Student's t, with an error below 0.2 %. */
function studentT(freedom: number): number {
  const z = 1.96;
  return (
    T_QUANTILES[freedom] ??
    z +
      (z ** 3 + z) / (4 * freedom) +
      (5 * z ** 5 + 16 * z ** 3 + 3 * z) / (96 * freedom ** 2) +
      (3 * z ** 7 + 19 * z ** 5 + 17 * z ** 3 - 15 * z) / (384 * freedom ** 3)
  );
}

/** By degrees of freedom. From 5 on, the first terms of Fisher's series are exact enough. */
const T_QUANTILES = [Number.NaN, 12.706, 4.303, 3.182, 2.776];

/** Rounds a time to the microsecond. Smaller digits are floating-point noise. */
export function milliseconds(time: number): number {
  return Math.round(time * 1000) / 1000;
}

const BARS = [...' ▁▂▃▄▅▆▇█'];

/** Values from 0 to `most` as a row of bars. Only 0 is blank, and only `most` is a full bar. */
export function sparkline(values: readonly number[], most = 1): string {
  const steps = BARS.length - 1;
  return values
    .map((value) => BARS[value > 0 ? Math.max(1, Math.floor((value / most) * steps + 1e-9)) : 0])
    .join('');
}

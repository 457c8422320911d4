/** Formats the runs behind one cell of a comparison. Null: there are none. */
import { medianOf, type Sample } from '../../sweep/system-results.ts';

export interface Unit {
  readonly text: (value: number) => string;
  /** Stands for the value of an unfinished run. */
  readonly unfinished: (sample: Sample) => string | null;
}

/** `0.3`, `6.9`, `28`, `>80` */
export const SECONDS: Unit = {
  text: (ms) => (ms / 1000).toFixed(ms < 9950 ? 1 : 0),
  unfinished: ({ observedMs }) => `>${observedMs / 1000}`,
};

export const COUNT: Unit = { text: String, unfinished: () => null };

export function medianText(sample: Sample, unit: Unit): string | null {
  const value = medianOf(sample);
  if (value === undefined) return null;
  return value === null ? unit.unfinished(sample) : unit.text(value);
}

/** `7.1–8.5`. An unfinished run leaves the range open: `41–`. */
export function rangeText(sample: Sample, unit: Unit): string | null {
  const [least, most] = [sample.values[0], sample.values.at(-1)!];
  if (least === undefined) return null;
  if (least === Infinity) return unit.unfinished(sample);
  const ends = new Set([unit.text(least), most === Infinity ? '' : unit.text(most)]);
  return [...ends].join('–');
}

/** `7.7 (7.1–8.5)`, or only the median if all runs agree. */
export function sampleText(sample: Sample, unit: Unit): string | null {
  const [middle, range] = [medianText(sample, unit), rangeText(sample, unit)];
  return middle === null || middle === range ? middle : `${middle} (${range})`;
}

/** Two digits are as exact as the model. */
export function roundedBytes(sample: Sample): number | null {
  const value = medianOf(sample);
  return value === undefined || value === null ? null : Number(value.toPrecision(2));
}

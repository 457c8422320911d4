import { confidenceOf, mean, median, quantile, sorted } from '../../basics/statistics.ts';
import type { Expectation } from '../../scenario/theory.ts';
import type { Row } from '../../../core/table.ts';
import type { SimTexts } from './english.ts';
import type { ShownMeasure } from './measures.ts';
import { alignedTable, numberText, withBound } from './results.ts';

type Range = Pick<Expectation, 'low' | 'high'>;

/** Values of one measure in all runs. Null: it did not happen in that run. */
export interface MeasuredValues<T = Expectation> extends Pick<ShownMeasure, 'label' | 'digits'> {
  readonly key?: string;
  readonly values: readonly (number | null)[];
  /** True if the values are lower bounds. */
  readonly isBound?: boolean;
  readonly theory?: T | undefined;
}

/** A table with the statistics of each measure. A single run has values instead. */
export function measureTable(
  measures: readonly MeasuredValues<Range>[],
  runs: number,
  { columns }: SimTexts,
): string {
  const hasTheory = measures.some(({ theory }) => theory !== undefined);
  const rows = measures.map(({ digits, isBound, key = '', label, theory, values }): Row => {
    const found = sorted(values.filter((value) => value !== null));
    const text = (value: number): string | null => numberText(value, digits);
    const average = withBound(text(mean(found)), isBound);
    const range = hasTheory && { [columns.theory]: theory ? rangeText(theory, digits) : null };
    if (runs === 1) {
      return { [columns.measure]: label, [columns.value]: average, ...range };
    }
    return {
      [columns.measure]: label,
      [columns.mean]: average,
      [columns.confidence]: text(confidenceOf(key, found)),
      ...range,
      [columns.median]: text(median(found)),
      [columns.p95]: text(quantile(found, 0.95)),
      [columns.max]: text(found.at(-1) ?? Number.NaN),
      [columns.runs]: found.length,
    };
  });
  return alignedTable(rows);
}

function rangeText({ low, high }: Range, digits: number): string {
  const [from, to] = [low.toFixed(digits), high.toFixed(digits)];
  return from === to ? from : `${from}–${to}`;
}

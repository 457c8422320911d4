import { textTable, type Row } from '../../../core/table.ts';
import { widthOf, wrap } from '../../../cli/text/width.ts';
import type { SimTexts } from './english.ts';
import { ANY_SCALE } from '../../runner/experiment.ts';
import { sorted } from '../../basics/statistics.ts';

/** A table with aligned columns, also with Chinese text. `titles` renames columns. */
export function alignedTable(
  rows: readonly Row[],
  titles: Readonly<Record<string, string>> = {},
): string {
  const titled = rows.map((row) =>
    Object.fromEntries(Object.entries(row).map(([key, cell]) => [titles[key] ?? key, cell])),
  );
  return textTable(titled, widthOf);
}

/** The same with its titles on several lines, which makes it narrower. */
export function narrowTable(rows: readonly Row[]): string {
  return textTable(rows, widthOf, (title) => wrap(title, TITLE_COLUMNS));
}

/** Fits the longest words in titles, and a mean with its interval. */
const TITLE_COLUMNS = 11;

/** Formats a mean with a fixed number of digits. Null if no run has a value. */
export function numberText(value: number, digits: number): string | null {
  if (!Number.isFinite(value)) return null;
  if (digits !== ANY_SCALE) return value.toFixed(digits);
  const size = Math.abs(value);
  if (size >= 1e8 || (size > 0 && size < 1e-3)) return value.toExponential(2);
  return String(size >= 1000 ? Math.round(value) : Number(value.toPrecision(4)));
}

/** Marks a number as a lower bound. */
export function withBound(text: string | null, isBound = false): string | null {
  return isBound && text !== null ? `≥ ${text}` : text;
}

/** Formats the least and the most as `3–5 s`, or as one value if they look the same. */
export function spanText(values: readonly number[], text: (value: number) => string): string {
  const [least, most] = [text(Math.min(...values)), text(Math.max(...values))];
  const [number, unit] = least.split(' ');
  return least === most ? least : `${unit === most.split(' ')[1] ? number : least}–${most}`;
}

/** Two digits, or all before the point. */
export function rounded(value: number | null): number | null {
  return value === null ? null : value >= 100 ? Math.round(value) : Number(value.toPrecision(2));
}

/** The seeds of the runs, and the trace hash of a single run. */
export function runLabel(
  results: readonly { readonly seed: number; readonly traceHash?: string }[],
  texts: SimTexts,
): string {
  const seeds = sorted(results.map(({ seed }) => seed));
  const hash = results.length === 1 ? results[0]!.traceHash : undefined;
  return `\n${texts.seeds(seeds[0]!, seeds.at(-1)!)}${hash ? texts.trace(hash) : ''}\n`;
}

/** Joins the sentences that aren't empty. Chinese has no space after its full stop. */
export function sentences(all: readonly string[]): string {
  const some = all.filter((sentence) => sentence !== '');
  return some.map((one, i) => (i === 0 || some[i - 1]!.endsWith('。') ? one : ` ${one}`)).join('');
}

/** A paragraph that fits into 80 columns. */
export function wrapped(text: string): string {
  return text === '' ? '' : `${wrap(text, COLUMNS).join('\n')}\n`;
}

const COLUMNS = 78;

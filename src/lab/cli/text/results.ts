import { textTable, type Cell, type Row } from '../../../core/table.ts';
import type { DesignName } from '../../membership/trial.ts';
import { widthOf, wrap } from '../../../cli/text/width.ts';
import type { SimTexts } from './english.ts';

/** First line if the default protocol ran, which is not the one of the cluster. */
export function protocolHint(design: DesignName, texts: SimTexts): string {
  return design === 'heartbeat' ? `${texts.textbookProtocol}\n` : '';
}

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

/** Formats a mean with a fixed number of digits. Null if no run has a value. */
export function numberText(value: number, digits: number): string | null {
  return Number.isFinite(value) ? value.toFixed(digits) : null;
}

/** Two digits, or all before the point. */
export function rounded(value: number | null): number | null {
  return value === null ? null : value >= 100 ? Math.round(value) : Number(value.toPrecision(2));
}

/** The seeds of the runs, and the trace hash of a single run. */
export function runLabel(
  results: readonly { readonly seed: number; readonly traceHash: string }[],
  texts: SimTexts,
): string {
  const seeds = results.map(({ seed }) => seed);
  const trace = results.length === 1 ? texts.trace(results[0]!.traceHash) : '';
  return `\n${texts.seeds(Math.min(...seeds), Math.max(...seeds))}${trace}\n`;
}

/** The number of runs, or `3 of 5` if the others have no value. */
export function runsText(found: number, runs: number, { partOf }: SimTexts): Cell {
  return found === runs ? runs : partOf(found, runs);
}

/** A paragraph that fits into 80 columns. */
export function wrapped(text: string): string {
  return text === '' ? '' : `${wrap(text, COLUMNS).join('\n')}\n`;
}

const COLUMNS = 78;

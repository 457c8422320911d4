/** Prints results as CSV or as a text table. */
import { printable } from './printable.ts';

/** One value in a result; null if the measured event didn't happen. */
export type Cell = string | number | boolean | null;
export type Row = Readonly<Record<string, Cell>>;

/** Formats rows as CSV (RFC 4180, with line feeds). Null and missing values are empty fields. */
export function csv(rows: readonly Row[]): string {
  const columns = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  const lines = [columns, ...rows.map((row) => columns.map((column) => row[column] ?? null))];
  return lines.map((cells) => `${cells.map((cell) => csvField(cell)).join(',')}\n`).join('');
}

/**
 * Formats rows as a table. Numbers and ranges are right-aligned, and null becomes a dash.
 *
 * @param widthOf width of a string in terminal columns
 * @param linesOf splits a column's title into lines
 */
export function textTable(
  rows: readonly Row[],
  widthOf: (text: string) => number = ({ length }) => length,
  linesOf: (title: string) => readonly string[] = (title) => [title],
): string {
  const columns = Object.keys(rows[0] ?? {});
  const body = rows.map((row) => columns.map((column) => cellText(row[column] ?? null)));
  const titles = columns.map((column) => linesOf(column));
  const height = Math.max(1, ...titles.map(({ length }) => length));
  const head = Array.from({ length: height }, (_, i) =>
    titles.map((lines) => lines.at(i - height) ?? ''),
  );
  const widths = columns.map((_, i) =>
    Math.max(...[...head, ...body].map((cells) => widthOf(cells[i]!))),
  );
  const isNumeric = columns.map((column) =>
    rows.every((row) => NUMERIC.test(cellText(row[column] ?? null))),
  );
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, i) => {
        const padding = ' '.repeat(widths[i]! - widthOf(cell));
        return isNumeric[i] ? padding + cell : cell + padding;
      })
      .join('  ')
      .trimEnd();
  const rule = widths.map((width) => '-'.repeat(width));
  return [...head, rule, ...body].map((cells) => `${line(cells)}\n`).join('');
}

/** A number, a lower bound, a range, a mean with its deviation, a dash, or bars below numbers. */
const NUMERIC = /^>?[-–.,0-9▁-█]*(e[-+]\d+)?( ± [-+.0-9e]+)?$/;

function csvField(cell: Cell): string {
  const shown = String(cell ?? '').replaceAll(/[^\r\n]+/g, printable);
  // A spreadsheet would run a formula.
  const text = /^\s*[=+@-]./s.test(shown) && Number.isNaN(Number(shown)) ? `'${shown}` : shown;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function cellText(cell: Cell): string {
  return cell === null ? '-' : printable(String(cell));
}

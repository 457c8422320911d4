/** Finds the header of an edge table, and the two columns that hold the nodes. */
import type { EdgeRow } from './edge-rows.ts';
import { FileError } from './own-file.ts';

/** A graph as its file has it. */
export interface EdgeTable {
  /** The cells of a row are its nodes. A malformed row has more or fewer than two. */
  readonly rows: readonly EdgeRow[];
  /** The nodes, if the file lists them apart from the edges. */
  readonly nodes?: readonly string[];
  /** The names of the other data about the edges, such as a column of weights. */
  readonly unused: readonly string[];
  /** False if the first row might be a heading. */
  readonly hasHeader: boolean;
}

export const NUMBERED = /^n?\d+$/i;

/** Titles of the two ends of an edge, from the most to the least certain. */
const ENDS = [
  [/^(source|src|from)$/i, /^(target|dst|dest|destination|to)$/i],
  [/^(source|src|from)/i, /^(target|dst|dest|to(?!tal))/i],
] as const;
/** Such as `city1,city2`. */
const NUMBERED_TITLES = /^(.+)[1a] \1[2b] /i;
/** pandas and R leave the title of their row numbers empty. */
const ROW_NUMBER = /^(|unnamed: \d+|index|row|(edge|link)?[ _]?id|序号)$/i;
const WEIGHT = /^(weight|cost|distance|latency|权重)$/i;
const AMBIGUOUS = 'ambiguous columns: name them all, and call the node columns source and target';

/** A heading above the header is shorter than this many rows. */
const HEADING_ROWS = 10;

/** Reads rows whose first one may be a header. */
export function edgeTable(all: readonly EdgeRow[], path: string): EdgeTable {
  const [first, ...rest] = all;
  const header = all.slice(0, HEADING_ROWS).find(hasExactTitles);
  if (header && header !== first && !recurs(header, all))
    throw new FileError(header.place, 'the header must come first: start the lines above with #');
  if (first !== undefined && isHeader(first, rest)) return titledTable(first.cells, rest, path);
  const rows = all.map(({ cells, place }) => ({ place, cells: cells.filter(Boolean) }));
  return { rows, unused: [], hasHeader: false };
}

/** @throws FileError if the columns are ambiguous, or a row has more cells than the others */
export function titledTable(
  titles: readonly string[],
  rows: readonly EdgeRow[],
  path: string,
): EdgeTable {
  const table = rows.map(({ cells }) => aligned(cells, titles));
  const isWide = (cells: readonly string[]): boolean => widthOf(cells) > Math.max(titles.length, 2);
  const wide = rows[table.findIndex(isWide)];
  if (wide !== undefined && !table.every(isWide))
    throw new FileError(
      wide.place,
      'this row has more cells than the header: put names that contain the separator in quotes',
    );
  // The column without a title could be the first or the last.
  const columns = wide && countsUp(table, 0) ? undefined : nodeColumns(titles, table);
  if (columns === undefined) throw new FileError(path, AMBIGUOUS);
  const isUnused = (title: string, column: number): boolean =>
    !columns.includes(column) &&
    !(ROW_NUMBER.test(title) && (title !== '' || column === 0)) &&
    table.some((cells) => cells[column]);
  return {
    rows: rows.map(({ place }, i) => ({
      place,
      cells: columns.flatMap((column) => table[i]![column] || []),
    })),
    unused: [...titles, ''].flatMap((title, i) => (isUnused(title, i) ? title || `${i + 1}` : [])),
    hasHeader: true,
  };
}

/** The columns whose titles say that they are the source and the target, in the file's order. */
export function namedColumns(titles: readonly string[]): number[] | undefined {
  return ENDS.map((ends) => ends.map((end) => columnsWhere(titles, (title) => end.test(title))))
    .find((ends) => ends.every(({ length }) => length === 1))
    ?.flat()
    .sort((a, b) => a - b);
}

/** Cells that come up again are nodes, however much they look like titles. */
function isHeader(first: EdgeRow, rest: readonly EdgeRow[]): boolean {
  const titles = first.cells.filter(Boolean);
  if (titles.some(isNumber)) return false;
  if (hasExactTitles(first)) return true;
  if (rest.length === 0 || recurs(first, rest)) return false;
  return (
    rest[0]!.cells.some(isNumber) ||
    NUMBERED_TITLES.test(`${titles.join(' ')} `) ||
    namedColumns(titles) !== undefined
  );
}

function hasExactTitles({ cells }: EdgeRow): boolean {
  return ENDS[0].every((end) => cells.some((cell) => end.test(cell)));
}

/** True if another row has one of its cells. */
function recurs(row: EdgeRow, all: readonly EdgeRow[]): boolean {
  const cells = new Set(row.cells.filter(Boolean));
  return all.some((other) => other !== row && other.cells.some((cell) => cells.has(cell)));
}

/** Undoes extra tabs that only line up the columns. */
function aligned(cells: readonly string[], titles: readonly string[]): readonly string[] {
  if (cells.length === titles.length || titles[0] === '') return cells;
  const filled = cells.filter(Boolean);
  if (filled.length !== titles.filter(Boolean).length) return cells;
  return titles.map((title) => title && filled.shift()!);
}

/** Undefined if the table is ambiguous. */
function nodeColumns(
  titles: readonly string[],
  table: readonly (readonly string[])[],
): number[] | undefined {
  if (titles.length <= 2) return [0, 1];
  const others = columnsWhere(titles, (title) => !ROW_NUMBER.test(title) && !WEIGHT.test(title));
  const isClear = others.length === 2 || (others.length > 2 && !countsUp(table, others[0]!));
  return namedColumns(titles) ?? (isClear ? others.slice(0, 2) : undefined);
}

function countsUp(table: readonly (readonly string[])[], column: number): boolean {
  return (
    table.length > 1 &&
    table.every((row, i) => i === 0 || Number(row[column]) === Number(table[i - 1]![column]) + 1)
  );
}

function widthOf(cells: readonly string[]): number {
  return cells.findLastIndex(Boolean) + 1;
}

function isNumber(cell: string): boolean {
  return NUMBERED.test(cell) || /^-?\d*[.,]?\d+$/.test(cell);
}

function columnsWhere(titles: readonly string[], matches: (title: string) => boolean): number[] {
  return titles.flatMap((title, column) => (matches(title) ? column : []));
}

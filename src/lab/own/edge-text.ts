/** Reads a graph from a plain edge list or CSV, and points out what it may have misunderstood. */
import { edgeTable, NUMBERED, type EdgeTable } from './edge-columns.ts';
import { edgeRows, type EdgeRow } from './edge-rows.ts';
import { FileError } from './own-file.ts';

export const PAIR_ADVICE = 'write one pair of nodes per line, such as "0 1"';

/** Formats that aren't supported, by a line that only they have. */
const OTHER_FORMATS = {
  XML: /^\s*<(\?xml|graphml|gexf)/,
  GML: /^\s*graph\s*\[\s*$/m,
  DOT: /^\s*(strict\s+)?(di)?graph\b.*\{\s*$/m,
  Pajek: /^\*vertices\s+\d/im,
  DIMACS: /^p\s+\w+\s+\d+\s+\d+\s*$/m,
};
/** Such a line comes early. */
const HEAD_CHARACTERS = 4096;
/** An error such as #REF!, or a long id that was rounded to 1.15292E+18. */
const SPREADSHEET_DAMAGE = /^(#N\/A|#[A-Z/0]+[!?]|\d([.,]\d{1,14})?E\+\d\d)$/;

/** @throws FileError */
export function textTable(text: string, path: string, warn: (message: string) => void): EdgeTable {
  const head = text.slice(0, HEAD_CHARACTERS);
  const [format] = Object.entries(OTHER_FORMATS).find(([, line]) => line.test(head)) ?? [];
  if (format !== undefined)
    throw new FileError(
      path,
      `${format} is not supported: export the graph as an edge list, CSV, JSON or Matrix Market`,
    );
  const { attributes, doubtful, rows } = edgeRows(text, path);
  const table = edgeTable(rows, path);
  const hasNumbers = 2 * table.rows.filter(isNumbered).length >= table.rows.length;
  for (const row of table.rows) checkIds(row, hasNumbers);
  const doubts = [
    !table.hasHeader && headingDoubt(table.rows),
    !hasNumbers && commentDoubt(table.rows, doubtful),
  ];
  for (const doubt of doubts) if (doubt) warn(doubt);
  return { ...table, unused: [...table.unused, ...attributes] };
}

export function quoted(cells: readonly string[]): string {
  return `"${cells.join(' ').replaceAll('\n', ' ').slice(0, 30)}"`;
}

function isNumbered({ cells }: EdgeRow): boolean {
  return cells.slice(0, 2).every((cell) => NUMBERED.test(cell));
}

/** A name among numbers is most likely a typo, a missing value or a heading. */
function checkIds(row: EdgeRow, hasNumbers: boolean): void {
  const { cells, place } = row;
  if (hasNumbers && cells.length > 1 && !isNumbered(row))
    throw new FileError(
      place,
      `${quoted(cells)} is not a pair of node numbers: correct the line, or start it with #`,
    );
  const damaged = cells.slice(0, 2).find((cell) => SPREADSHEET_DAMAGE.test(cell));
  if (damaged !== undefined)
    throw new FileError(
      place,
      `a spreadsheet has replaced an id with ${damaged}: export the ids again, as text`,
    );
}

/** Says what the first row seems to be, if it adds nodes that no other row has. */
function headingDoubt([first, ...rest]: readonly EdgeRow[]): string | false {
  if (first?.cells.length !== 2 || rest.length < 2) return false;
  const { cells, place } = first;
  const nodes = new Set(rest.flatMap((row) => row.cells));
  const added = cells.filter((id) => !nodes.has(id)).length;
  const isCounts = added > 0 && Number(cells[0]) >= nodes.size && Number(cells[1]) === rest.length;
  const isTitle = added === 2 && !NUMBERED.test(cells[0]!);
  return (
    (isCounts || isTitle) &&
    `${place}: ${quoted(cells)} is read as an edge, but looks like ` +
      `${isCounts ? 'the numbers of nodes and edges' : 'a title'}. ` +
      'To skip the line, start it with #'
  );
}

/** Names the first comment that could be an edge, or else the first name that could have one. */
function commentDoubt(rows: readonly EdgeRow[], comments: readonly EdgeRow[]): string | undefined {
  const nodes = new Set(rows.flatMap(({ cells }) => cells));
  const skipped = comments.find(({ cells }) => nodes.has(cells[1]!));
  if (skipped !== undefined)
    return (
      `${skipped.place}: ${quoted(skipped.cells)} is skipped as a comment. ` +
      'If it is an edge, put its first name in quotes'
    );
  const kept = rows.find(({ cells }) => /\s(#|\/\/)\s/.test(cells[1] ?? ''));
  return (
    kept &&
    `${kept.place}: ${quoted([kept.cells[1]!])} is read as one name. A comment needs its own line`
  );
}

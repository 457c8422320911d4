/** Finds the tables and paragraphs in terminal output, so that each command has them in HTML. */
import { fit, widthOf } from '../../../cli/text/width.ts';
import { printable } from '../../../core/printable.ts';

export interface TableBlock {
  readonly type: 'table';
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** `preformatted`: the spaces have a meaning, as in YAML or a drawing. */
export type TextBlock =
  | TableBlock
  | { readonly type: 'paragraph' | 'preformatted'; readonly text: string };

/** Splits at empty lines and around tables in the format of `textTable`. */
export function textBlocks(text: string): TextBlock[] {
  return text
    .split(/\n{2,}/)
    .flatMap((part) => blocksOf(part.split('\n').filter(Boolean).map(printable)));
}

function blocksOf(lines: readonly string[]): TextBlock[] {
  if (lines.length === 0) return [];
  const rule = lines.findIndex((line, i) => i > 0 && /^-+( {2}-+)*$/.test(line));
  if (rule === -1) return [proseOf(lines)];
  const widths = lines[rule]!.split(GAP).map(({ length }) => length);
  const head = cellsOf(lines[rule - 1]!, widths);
  if (head === undefined) return [proseOf(lines)];
  const rows: string[][] = [];
  for (const line of lines.slice(rule + 1)) {
    const cells = cellsOf(line, widths);
    if (cells === undefined) break;
    rows.push(cells);
  }
  return [
    ...blocksOf(lines.slice(0, rule - 1)),
    { type: 'table', head, rows },
    ...blocksOf(lines.slice(rule + 1 + rows.length)),
  ];
}

/** Undefined if the line does not keep to the columns. */
function cellsOf(line: string, widths: readonly number[]): string[] | undefined {
  const cells: string[] = [];
  let rest = line;
  for (const width of widths) {
    const cell = fit(rest, width);
    if (rest !== cell && !rest.startsWith(GAP, cell.length)) return undefined;
    cells.push(cell.trim());
    rest = rest.slice(cell.length + GAP.length);
  }
  return rest === '' ? cells : undefined;
}

/** Joins wrapped lines again, because a browser has another width. */
function proseOf(lines: readonly string[]): TextBlock {
  if (lines.some((line) => line.includes(GAP)))
    return { type: 'preformatted', text: lines.join('\n') };
  const parts = lines.map((line, i) => {
    const next = lines[i + 1];
    if (next === undefined) return line;
    if (widthOf(line) < FULL_COLUMNS) return `${line}\n`;
    return widthOf(line.slice(-1) + next.slice(0, 1)) === 4 ? line : `${line} `;
  });
  return { type: 'paragraph', text: parts.join('') };
}

const GAP = '  ';
/** A shorter line had room for another word, so it ends on purpose. */
const FULL_COLUMNS = 64;

import { cutLine } from './member-table.ts';
import { span, type StyledLine } from './paint.ts';
import { padEnd, widestOf } from './width.ts';

type Row = readonly string[];

/** Aligns texts below a faint head. Lines are cut to `columns`. */
export function plainTable(head: Row, rows: readonly Row[], columns: number): StyledLine[] {
  const widths = head.map((_, i) => widestOf([head, ...rows].map((row) => row[i]!)));
  return [head, ...rows].map((row) => {
    const cells = row.map((cell, i) => (i < row.length - 1 ? padEnd(cell, widths[i]!) : cell));
    return cutLine([span(cells.join('  '), row === head ? 'faint' : 'plain')], columns);
  });
}

/** Finds the two columns of an edge table that hold the nodes. */

/** Titles of the two ends of an edge, from the most to the least certain. */
const ENDS = [
  [/^(source|src|from)$/i, /^(target|dst|dest|destination|to)$/i],
  [/^(source|src|from)/i, /^(target|dst|dest|to(?!tal))/i],
] as const;
/** pandas and R leave the title of their row numbers empty. */
const NOT_A_NODE =
  /^(|unnamed: \d+|index|row|(edge|link)?[ _]?id|weight|cost|distance|latency|序号|权重)$/i;

/** The columns whose titles say that they are the source and the target, in the file's order. */
export function namedColumns(titles: readonly string[]): number[] | undefined {
  return ENDS.map((ends) => ends.map((end) => columnsWhere(titles, (title) => end.test(title))))
    .find((ends) => ends.every(({ length }) => length === 1))
    ?.flat()
    .sort((a, b) => a - b);
}

/** Undefined if the table is ambiguous. */
export function nodeColumns(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
): number[] | undefined {
  const countsUp = (column: number): boolean =>
    rows.length > 1 &&
    rows.every((row, i) => i === 0 || Number(row[column]) === Number(rows[i - 1]![column]) + 1);
  // The column without a title could be the first or the last.
  if (rows.every(({ length }) => length > Math.max(titles.length, 2)) && countsUp(0))
    return undefined;
  if (titles.length <= 2) return [0, 1];
  const others = columnsWhere(titles, (title) => !NOT_A_NODE.test(title));
  const isClear = others.length === 2 || (others.length > 2 && !countsUp(others[0]!));
  return namedColumns(titles) ?? (isClear ? others.slice(0, 2) : undefined);
}

function columnsWhere(titles: readonly string[], matches: (title: string) => boolean): number[] {
  return titles.flatMap((title, column) => (matches(title) ? column : []));
}

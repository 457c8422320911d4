/**
 * Coverage marks: counts runs of rare branches, so that a search knows which seeds reached them.
 *
 * A simulation collects the marks in its own table while it runs. Otherwise a mark costs one
 * comparison.
 */
let table: Map<string, number> | undefined;

/** Records a hit on a rarely taken branch. */
export function coverageMark(name: string): void {
  if (table !== undefined) table.set(name, (table.get(name) ?? 0) + 1);
}

/** Prefix of marks for broken invariants. */
export const BROKEN = 'broken: ';

/**
 * Reports a broken invariant that should not stop a production node. A simulation counts it as a
 * mark, and its checker fails the run.
 */
export function invariantBroken(what: string): void {
  coverageMark(BROKEN + what);
}

/** Counts marks in `into`; undefined stops counting. Returns the previous table. */
export function collectMarks(
  into: Map<string, number> | undefined,
): Map<string, number> | undefined {
  const before = table;
  table = into;
  return before;
}

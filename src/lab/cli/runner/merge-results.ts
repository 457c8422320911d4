/** Joins the saved shards of one plan. */
import { existsSync, statSync } from 'node:fs';
import { refuse } from '../../basics/parameter.ts';
import type { SweepRow } from '../../sweep/sweep-results.ts';
import { otherRuns, readResults, releaseOf, writeResults } from './results-file.ts';
import type { SavedHead, SavedRun, Section } from './results-file.ts';

export interface Merged {
  readonly head: SavedHead;
  /** The finished runs of the plan, in its order. */
  readonly runs: readonly SavedRun[];
  /** The shards that lack runs, counted from 1. Empty if the files don't say. */
  readonly missingShards: readonly number[];
}

/**
 * The sections may repeat each other.
 *
 * @throws UsageError that names the line of another release or plan
 */
export function mergeSections(sections: readonly Section[]): Merged {
  const first = sections.find(({ runs }) => runs.length > 0) ?? sections[0]!;
  const byPosition = new Map<number, SavedRun>();
  for (const section of sections) {
    checkRelease(section, first.head);
    if (section.head.plan !== first.head.plan)
      refuse(
        `${section.place}: the plan or protocol differs from ${first.place}: ` +
          'concatenate the files, and --resume the result',
      );
    for (const { id, place, row } of section.runs) {
      if (row.run === undefined) continue;
      if (traceOf(byPosition.get(row.run)?.row ?? row) !== traceOf(row))
        refuse(`${place}: this run already has a different result: use the same hearsay version`);
      byPosition.set(row.run, { id, row });
    }
  }
  const runs = [...byPosition].toSorted(([a], [b]) => a - b).map(([, run]) => run);
  const { shards } = sections.findLast(({ head }) => head.shards)?.head ?? {};
  const missing = new Set(shards?.ofRuns.filter((_, run) => !byPosition.has(run)));
  return {
    head: { ...first.head, shards: missing.size > 0 ? shards : undefined },
    runs,
    missingShards: [...missing].map((index) => index + 1).toSorted((a, b) => a - b),
  };
}

/** Also keeps the runs of other plans: those of the sections, and those that `path` has now. */
export async function writeMerged(
  path: string,
  { head, runs }: Merged,
  sections: readonly Section[],
): Promise<void> {
  const hasFile = existsSync(path) && statSync(path).isFile();
  const earlier = hasFile ? (await readResults(path)).sections : [];
  for (const section of earlier) checkRelease(section, head);
  const all = [...earlier, ...sections];
  // Without ids, runs are known only by their position in the plan.
  if (head.version === 1) return writeResults(path, head, mergeSections(all).runs);
  const saved = all.flatMap((section) => section.runs);
  const ids = runs.map(({ id }) => id);
  writeResults(path, head, [...otherRuns(saved, ids), ...runs]);
}

/** @throws UsageError if the section has runs of another release */
export function checkRelease(
  { head, place, runs }: Section,
  wanted: Pick<SavedHead, 'releases' | 'version'>,
): void {
  const isSame = releaseOf(head) === releaseOf(wanted) && head.version === wanted.version;
  if (isSame || runs.length === 0) return;
  refuse(
    `${place}: these runs are from another release (${releaseOf(head)}): ` +
      'keep them in a file of their own',
  );
}

function traceOf(row: SavedRun['row']): string | undefined {
  return (('result' in row ? row.result : row) as Partial<SweepRow>).traceHash;
}

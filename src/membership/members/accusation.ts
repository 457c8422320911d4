/**
 * Accusations: which nodes suspect a member, and how their probes failed.
 *
 * Merging two suspicions of the same incarnation unites their accusers. The union keeps at most
 * `accusersMax`, strongest evidence first, then by name. So the order of merging does not matter.
 */

/**
 * How a probe failed:
 *
 * - `silence`: the probe timed out.
 * - `refused`: the TCP connection was refused, so the host is up but the process isn't listening.
 * - `gone`: a different process answers at this address, so the member has restarted or moved.
 */
export type ProbeFailure = 'silence' | 'refused' | 'gone';

/** One member's report that it couldn't reach another. */
export interface Accusation {
  /** Name of the reporting member. */
  readonly by: string;
  /** How its probe failed. */
  readonly met: ProbeFailure;
}

const STRENGTH: Record<ProbeFailure, number> = { silence: 0, refused: 1, gone: 2 };

/** True if the machine replied that the member does not run there. */
export function isConclusive(met: ProbeFailure): boolean {
  return met !== 'silence';
}

export function hasOnlyTimeouts(accusers: readonly Accusation[]): boolean {
  return !accusers.some(({ met }) => isConclusive(met));
}

/**
 * Unites two sets of accusations. Returns `a` or `b` itself if it equals the union, so that many
 * views share one list.
 *
 * @param accusersMax K + 1, at least 1
 */
export function mergeAccusations(
  a: readonly Accusation[],
  b: readonly Accusation[],
  accusersMax: number,
): readonly Accusation[] {
  if (a === b) return a;
  let merged: Accusation[] | undefined;
  for (const accusation of b) {
    if (a.length === accusersMax && ranksLast(accusation, a)) continue;
    const all: readonly Accusation[] = merged ?? a;
    const index = all.findIndex(({ by }) => by === accusation.by);
    const before = all[index];
    if (before !== undefined && STRENGTH[before.met] >= STRENGTH[accusation.met]) continue;
    merged = [...all];
    if (index >= 0) merged.splice(index, 1);
    merged.push(accusation);
  }
  if (merged === undefined) return a;
  merged.sort(compareAccusations);
  merged.length = Math.min(merged.length, accusersMax);
  if (equalAccusations(merged, a)) return a;
  return equalInOrder(merged, b) ? b : merged;
}

function ranksLast(accusation: Accusation, others: readonly Accusation[]): boolean {
  return others.every((other) => compareAccusations(other, accusation) <= 0);
}

function equalInOrder(a: readonly Accusation[], b: readonly Accusation[]): boolean {
  return a.length === b.length && a.every(({ by, met }, i) => b[i]?.by === by && b[i]?.met === met);
}

/** Compares two sets. The order does not matter. */
export function equalAccusations(a: readonly Accusation[], b: readonly Accusation[]): boolean {
  if (a === b) return true;
  return (
    a.length === b.length &&
    a.every(({ by, met }) => b.some((other) => other.by === by && other.met === met))
  );
}

function compareAccusations(a: Accusation, b: Accusation): number {
  if (a.met !== b.met) return STRENGTH[b.met] - STRENGTH[a.met];
  return a.by < b.by ? -1 : a.by > b.by ? 1 : 0;
}

/** Accounts for every change that a run began to measure. */
import type { ChangeSpread } from './change-spread.ts';
import { typicalWait } from './waits.ts';

type Measures = Readonly<Record<string, number | null>>;

/** Matches the keys of these measures. */
export const CHANGE_COUNT = /^[a-z]+(Finished|Unfinished|Removed|TypicalMs|AtLeastMs)$/;

/** `crashFinished`, `crashUnfinished` and `crashRemoved` add up to the crashes that it followed. */
export function changeCounts(
  kind: string,
  spreads: readonly ChangeSpread[],
  nowMs: number,
): Measures {
  const { finished = [], unfinished = [], removed = [] } = Object.groupBy(spreads, (s) => s.ending);
  const waits = [...finished, ...unfinished].map((one) => one.waitFor(one.allKnowMs, nowMs));
  return {
    [`${kind}Finished`]: finished.length,
    [`${kind}Unfinished`]: unfinished.length,
    [`${kind}Removed`]: removed.length,
    // The start of a cluster is one change to its users.
    ...(waits.length > 1 && kind !== 'start' && { [`${kind}TypicalMs`]: typicalWait(waits) }),
    ...(unfinished.length > 0 && {
      [`${kind}AtLeastMs`]: waits.reduce((most, { ms }) => Math.max(most, ms), 0),
    }),
  };
}

/** The kind of change whose slowest time a measure gives, such as `crash`. */
export function kindTimedBy(key: string): string | undefined {
  return /^([a-z]+)(Known\d+|Detected|Unreachable)Ms$/.exec(key)?.[1];
}

/** True if a run has several changes of this kind, and some didn't finish. */
export function isPartial(kind: string | undefined, measures: Measures): boolean {
  const unfinished = (kind && measures[`${kind}Unfinished`]) || 0;
  return unfinished > 0 && unfinished + measures[`${kind}Finished`]! > 1;
}

/** Statistics of times of which some were cut short (right-censored). */

/** How long something took. If it didn't finish, `ms` is how long it was watched. */
export interface Wait {
  readonly ms: number;
  readonly isFinished: boolean;
}

/** Null if the longest wait didn't finish. A lower bound if a shorter one didn't. */
export function slowestWait(waits: readonly Wait[]): number | null {
  const longest = waits.reduce((a, b) => (byLength(a, b) < 0 ? b : a));
  return longest.isFinished ? longest.ms : null;
}

/** The median as Kaplan and Meier (1958) estimate it. Null if too few finished. */
export function typicalWait(waits: readonly Wait[]): number | null {
  let waiting = 1;
  for (const [i, { isFinished, ms }] of waits.toSorted(byLength).entries()) {
    if (isFinished) waiting *= 1 - 1 / (waits.length - i);
    if (waiting <= 0.5 + ROUNDING) return ms;
  }
  return null;
}

const ROUNDING = 1e-9;

function byLength(a: Wait, b: Wait): number {
  return a.ms - b.ms || Number(b.isFinished) - Number(a.isFinished);
}

/**
 * One suspicion, and how long it lasts.
 *
 * | state    | when                               | what this node does                  |
 * | -------- | ---------------------------------- | ------------------------------------ |
 * | `held`   | only a census has found it absent  | sets no timer, and lets that decide  |
 * | `open`   | the member was listed as suspect   | lets confirmations move the deadline |
 * | `probed` | the final probe was sent           | declares it dead at the deadline     |
 *
 * A refutation ends it in any state. An evident crash reopens it with a very short deadline.
 */
import { ln, log10 } from '../../core/logarithm.ts';
import { isConclusive, type Accusation } from '../members/accusation.ts';
import type { Quality } from '../members/quality.ts';
import type { MemberUpdate } from '../members/member-info.ts';

export class Suspicion {
  state: 'held' | 'open' | 'probed' = 'open';
  /** The suspect and its accusers. */
  update: MemberUpdate;
  readonly sinceMs: number;
  deadlineMs = Infinity;
  /** `receivedCount` at the start, to tell if this node has been cut off since. */
  readonly receivedAtStart: number;
  /** The timeout for this `update`, as last computed, and the cluster size that it holds for. */
  timeoutMs = Infinity;
  timeoutLive = -1;
  /** Number of times that the final probe's ping was repeated. */
  repeatedPings = 0;
  /** True if another member reported the death, and this node is verifying it. */
  isReportedDead = false;
  /** True after an evident crash. */
  isShortened = false;
  /** True if the deadline has passed with fewer accusers than the `accusers` option requires. */
  awaitsAccusers = false;

  constructor(update: MemberUpdate, sinceMs: number, receivedAtStart: number) {
    this.update = update;
    this.sinceMs = sinceMs;
    this.receivedAtStart = receivedAtStart;
  }
}

export interface SuspicionOptions {
  readonly intervalMs: number;
  /** α of Min = α · max(1, log10 live) · interval. */
  readonly alpha: number;
  /** β of Max = β · Min. 1 gives a fixed timeout. */
  readonly beta: number;
  /** K: number of confirmations that reduce the timeout to Min. */
  readonly confirmations: number;
  /** True if refused connections shorten the timeout. */
  readonly refusal: boolean;
}

/** Returns Min in ms. */
export function suspicionTimeoutMinMs(options: SuspicionOptions, live: number): number {
  return options.alpha * Math.max(1, log10Of(Math.max(1, live))) * options.intervalMs;
}

/**
 * Returns the suspicion timeout of Lifeguard (2017, section IV-B) in ms. It shrinks from Max to Min
 * with each confirmation: max(Min, Max − (Max − Min) · log(C + 1) / log(K + 1)).
 *
 * Beyond Lifeguard: the timeout is an eighth of Min if enough accusers got a refused connection or
 * a reply from another instance. Such a suspicion is false only if a port is closed, and then the
 * suspected member refutes it at once.
 */
export function suspicionTimeoutMs(
  options: SuspicionOptions,
  live: number,
  accusers: readonly Accusation[],
  quality: Quality = 'sound',
): number {
  const minMs = suspicionTimeoutMinMs(options, live);
  if (options.refusal && hasConclusiveAccusers(accusers, live)) return minMs / CONCLUSIVE_DIVISOR;
  const maxMs = options.beta * minMs;
  // Timeouts are normal for an unsound member, so they confirm nothing.
  if (quality === 'unsound') return maxMs;
  const { confirmations } = options;
  // A small cluster has too few members to confirm, so do not wait for them (as memberlist does).
  const othersThanAccuserAndSuspect = live - 2;
  if (confirmations === 0 || confirmations > othersThanAccuserAndSuspect) return minMs;
  const confirmed = Math.max(0, accusers.length - 1);
  const shrunkMs = maxMs - ((maxMs - minMs) * lnOf(confirmed + 1)) / lnOf(confirmations + 1);
  return Math.max(minMs, shrunkMs);
}

/** True if enough accusers got a reply that the member does not run there. */
export function hasConclusiveAccusers(accusers: readonly Accusation[], live: number): boolean {
  let conclusive = 0;
  for (const { met } of accusers) if (isConclusive(met)) conclusive++;
  // At least one, because a node that is leaving does not count itself.
  return conclusive >= Math.max(1, Math.min(CONCLUSIVE_ACCUSERS, live - 1));
}

/** An outage recomputes each timeout in every gossip round, from the same few numbers. */
const [lnOf, log10Of] = [cached(ln), cached(log10)];

/** Keeps recent results of a function, by the low bits of its argument. */
function cached(compute: (n: number) => number): (n: number) => number {
  const [keys, values] = [new Float64Array(16).fill(NaN), new Float64Array(16)];
  return (n) => {
    const index = n & (keys.length - 1);
    if (keys[index] !== n) [keys[index], values[index]] = [n, compute(n)];
    return values[index]!;
  };
}

/** Three, because one or two accusers may have a broken path. */
export const CONCLUSIVE_ACCUSERS = 3;
/** Shortens the suspicion to 1 s with 100 nodes, which still leaves time for a refutation. */
const CONCLUSIVE_DIVISOR = 8;

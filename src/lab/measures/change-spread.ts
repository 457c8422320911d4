import { milliseconds, quantile } from '../basics/statistics.ts';
import { slowestWait, type Wait } from './waits.ts';

/** Percentages of live nodes that know of a change. 0 means the first node. */
export const SPREAD_PERCENTS: readonly number[] = [
  ...Array.from({ length: 20 }, (_, i) => 5 * i),
  99,
  100,
];

/** The shares that have a measure of their own, such as `crashKnown90Ms`. */
export const KNOWN_PERCENTS: readonly number[] = [50, 90, 99, 100];

/** How soon live nodes learned of each change of one kind, in ms after the change. */
export interface SpreadTimes {
  /** Number of changes that were measured, finished or not. */
  readonly count: number;
  /**
   * Time for the slowest change to reach each of `SPREAD_PERCENTS`; null if the slowest one never
   * reached that many nodes.
   */
  readonly slowestMs: readonly (number | null)[];
  /** Quantiles of all nodes' times, at `SPREAD_PERCENTS`; null if those nodes never found out. */
  readonly quantilesMs: readonly (number | null)[];
}

/** `cut`: a later change of the same node came at `atMs`. `removed`: no node needs to know. */
type Watch =
  | { readonly type: 'open' | 'removed' }
  | { readonly type: 'cut'; readonly atMs: number };

/** Measures how fast the live nodes learn of one change, such as a crash or a published event. */
export class ChangeSpread {
  /** Milliseconds after the change for each of `SPREAD_PERCENTS` that was reached so far. */
  readonly timesMs: number[] = [];
  /** Milliseconds after a crash at which the first node suspected or removed the member. */
  detectedMs: number | undefined;
  readonly #atMs: number;
  /**
   * Time at which each node learned of it, by index. Infinite: it does not know. NaN: it need not
   * know.
   */
  readonly #informedMs: Float64Array;
  #viewers = 0;
  #informed = 0;
  #watch: Watch = { type: 'open' };

  /** @param viewers the nodes that must learn of it, and if each knows already */
  constructor(atMs: number, viewers: ReadonlyMap<number, boolean>) {
    this.#atMs = atMs;
    const last = [...viewers.keys()].reduce((a, b) => Math.max(a, b), -1);
    this.#informedMs = new Float64Array(last + 1).fill(Number.NaN);
    for (const [viewer, isInformed] of viewers) {
      this.#informedMs[viewer] = isInformed ? atMs : Infinity;
      this.#viewers++;
      if (isInformed) this.#informed++;
    }
    this.#measure(atMs);
  }

  get isComplete(): boolean {
    return this.timesMs.length === SPREAD_PERCENTS.length;
  }

  /** How the change counts if the run ends now. */
  get ending(): 'finished' | 'unfinished' | 'removed' {
    if (this.isComplete) return 'finished';
    return this.#watch.type === 'removed' ? 'removed' : 'unfinished';
  }

  /** Milliseconds after the change since which all nodes know of it; null while one doesn't. */
  get allKnowMs(): number | null {
    return this.isComplete ? this.timesMs.at(-1)! : null;
  }

  /** One of the nodes that don't know of the change. */
  get uninformed(): number | undefined {
    const viewer = this.#informedMs.indexOf(Infinity);
    return viewer === -1 ? undefined : viewer;
  }

  /** The time of each live node; infinite if it does not know. */
  get nodeTimesMs(): Float64Array {
    return this.#informedMs.filter((atMs) => !Number.isNaN(atMs)).map((atMs) => atMs - this.#atMs);
  }

  /** Returns one of its times, or how long it was watched if it lacks that time. */
  waitFor(ms: number | null | undefined, nowMs: number): Wait {
    const untilMs = this.#watch.type === 'cut' ? this.#watch.atMs : nowMs;
    return { ms: ms ?? milliseconds(untilMs - this.#atMs), isFinished: typeof ms === 'number' };
  }

  /** Stops the clock, because the nodes can't learn of it any more. */
  cutShort(nowMs: number): void {
    if (this.#watch.type === 'open') this.#watch = { type: 'cut', atMs: nowMs };
  }

  /** Takes it out of the times, unless all nodes know of it already. */
  remove(): void {
    this.#watch = { type: 'removed' };
  }

  setDetected(nowMs: number): void {
    this.detectedMs ??= milliseconds(nowMs - this.#atMs);
  }

  /** A node that revives a crashed member no longer knows, even if all nodes once did. */
  setInformed(viewer: number, isInformed: boolean, nowMs: number): void {
    const before = this.#sinceMs(viewer);
    if (Number.isNaN(before) || before < Infinity === isInformed) return;
    this.#informedMs[viewer] = isInformed ? nowMs : Infinity;
    this.#informed += isInformed ? 1 : -1;
    if (this.isComplete) this.timesMs.pop();
    this.#measure(nowMs);
  }

  /** Removes a node that has ended. */
  removeViewer(viewer: number, nowMs: number): void {
    const before = this.#sinceMs(viewer);
    if (Number.isNaN(before)) return;
    this.#informedMs[viewer] = Number.NaN;
    this.#viewers--;
    if (before < Infinity) this.#informed--;
    this.#measure(nowMs);
  }

  /** NaN if the node isn't watched. */
  #sinceMs(viewer: number): number {
    return (this.#watch.type === 'open' ? this.#informedMs[viewer] : undefined) ?? Number.NaN;
  }

  #measure(nowMs: number): void {
    if (this.#viewers === 0) return this.remove();
    while (!this.isComplete) {
      const needed = Math.max(100, SPREAD_PERCENTS[this.timesMs.length]! * this.#viewers);
      if (100 * this.#informed < needed) return;
      this.timesMs.push(milliseconds(nowMs - this.#atMs));
    }
  }
}

/** Combines the changes of one kind at the end of a run. Undefined if all of them were removed. */
export function spreadTimes(
  spreads: readonly ChangeSpread[],
  nowMs: number,
): SpreadTimes | undefined {
  const counted = spreads.filter(({ ending }) => ending !== 'removed');
  if (counted.length === 0) return undefined;
  const nodeTimes = joined(counted.map(({ nodeTimesMs }) => nodeTimesMs)).sort();
  const slowest = SPREAD_PERCENTS.map((_, i) =>
    slowestWait(counted.map((one) => one.waitFor(one.timesMs[i], nowMs))),
  );
  return {
    count: counted.length,
    // A curve that has stopped must not go on with the times of other changes.
    slowestMs: slowest.map((ms, i) => (slowest.slice(0, i).includes(null) ? null : ms)),
    quantilesMs: SPREAD_PERCENTS.map((percent) =>
      finite(milliseconds(quantile(nodeTimes, percent / 100))),
    ),
  };
}

function joined(parts: readonly Float64Array[]): Float64Array {
  const all = new Float64Array(parts.reduce((length, part) => length + part.length, 0));
  let end = 0;
  for (const part of parts) {
    all.set(part, end);
    end += part.length;
  }
  return all;
}

export function finite(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

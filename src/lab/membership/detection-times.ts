import { milliseconds } from '../statistics.ts';
import type { Trial } from './trial.ts';

/**
 * Detection times of one stopped member: first suspected, first dead, and dead in all observed
 * member lists. Times are milliseconds after the stop; null if it has not happened yet.
 */
export class DetectionTimes {
  readonly #trial: Trial;
  readonly #stoppedMs: number;
  readonly #viewers: ReadonlySet<number>;
  readonly #viewersOfDeath = new Set<number>();
  firstSuspectedMs: number | null = null;
  firstDeadMs: number | null = null;
  allDeadMs: number | null = null;

  /** Starts at the stop of `node`. Only `viewers` count for `allDeadMs`. */
  constructor(trial: Trial, node: number, viewers: ReadonlySet<number>) {
    this.#trial = trial;
    this.#stoppedMs = trial.elapsedMs;
    this.#viewers = viewers;
    let all = BY_TRIAL.get(trial);
    if (all === undefined) {
      const byName = (all = new Map<string, DetectionTimes>());
      BY_TRIAL.set(trial, all);
      trial.watch((viewer, change) => {
        const times = change && byName.get(change.name);
        if (times !== undefined) times.#handleStatusChange(viewer, change!.verdict);
      });
    }
    all.set(trial.nameOf(node), this);
  }

  #handleStatusChange(viewer: number, verdict: string): void {
    const ms = milliseconds(this.#trial.elapsedMs - this.#stoppedMs);
    if (verdict === 'suspect') {
      this.firstSuspectedMs ??= ms;
    } else if (verdict === 'dead') {
      this.firstDeadMs ??= ms;
      if (this.#viewers.has(viewer)) this.#viewersOfDeath.add(viewer);
      if (this.#viewersOfDeath.size === this.#viewers.size) this.allDeadMs ??= ms;
    } else {
      this.#viewersOfDeath.delete(viewer);
    }
  }
}

/** One listener serves all stopped members of a trial, because there can be hundreds. */
const BY_TRIAL = new WeakMap<Trial, Map<string, DetectionTimes>>();

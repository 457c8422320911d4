import { milliseconds } from '../basics/statistics.ts';
import type { Verdict } from '../designs/status-change.ts';
import type { Trial } from '../designs/trial.ts';
import { ChangeSpread } from './change-spread.ts';

type Source = Pick<Trial, 'elapsedMs' | 'nameOf' | 'watch'>;

/**
 * Detection times of one stopped member: first suspected, first dead, and dead in all observed
 * member lists. Times are milliseconds after the stop; null if it has not happened yet.
 *
 * A viewer that listed the member as dead before the stop counts as knowing, unless it revives it.
 */
export class DetectionTimes {
  readonly #trial: Source;
  readonly #viewers: ReadonlySet<number>;
  /** Those that list it as dead before the stop. */
  readonly #earlyViewers = new Set<number>();
  #spread: ChangeSpread | undefined;
  #stoppedMs = 0;
  #firstDeadMs: number | null = null;
  firstSuspectedMs: number | null = null;

  /** Must be created before the trial runs. Only `viewers` count for `allDeadMs`. */
  constructor(trial: Source, node: number, viewers: ReadonlySet<number>) {
    this.#trial = trial;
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

  /** Zero if no viewer had to declare the death, because all of them already had. */
  get firstDeadMs(): number | null {
    return this.allDeadMs === 0 ? 0 : this.#firstDeadMs;
  }

  get allDeadMs(): number | null {
    return this.#spread?.allKnowMs ?? null;
  }

  /** Starts the clock. */
  handleStop(): void {
    this.#stoppedMs = this.#trial.elapsedMs;
    const viewers = [...this.#viewers].map((one) => [one, this.#earlyViewers.has(one)] as const);
    this.#spread = new ChangeSpread(this.#stoppedMs, new Map(viewers));
  }

  #handleStatusChange(viewer: number, verdict: Verdict): void {
    if (this.#spread === undefined) {
      if (verdict === 'dead') this.#earlyViewers.add(viewer);
      else this.#earlyViewers.delete(viewer);
      return;
    }
    const ms = milliseconds(this.#trial.elapsedMs - this.#stoppedMs);
    if (verdict === 'suspect') this.firstSuspectedMs ??= ms;
    if (verdict === 'dead') this.#firstDeadMs ??= ms;
    this.#spread.setInformed(viewer, verdict === 'dead', this.#trial.elapsedMs);
  }
}

/** One listener serves all stopped members of a trial, because there can be hundreds. */
const BY_TRIAL = new WeakMap<Source, Map<string, DetectionTimes>>();

/**
 * Lifeguard's local health multiplier (Dadgar, Phillips and Currey 2017, section IV-A).
 *
 * The score rises if probes fail without a nack from the helpers, or if other members suspect this
 * node. It falls with each successful probe. Probe interval and timeout are multiplied by
 * score + 1, so a slow node suspects others less often.
 */
export class LocalHealth {
  readonly #scoreMax: number;
  #score = 0;

  /** @param scoreMax S of the paper. 0 turns the multiplier off. */
  constructor(scoreMax: number) {
    this.#scoreMax = scoreMax;
  }

  /** From 0, healthy, to `scoreMax`. */
  get score(): number {
    return this.#score;
  }

  get multiplier(): number {
    return this.#score + 1;
  }

  /** A positive delta means worse health. */
  applyDelta(delta: number): void {
    this.#score = Math.min(this.#scoreMax, Math.max(0, this.#score + delta));
  }
}

/** Lifeguard's S. */
export const HEALTH_SCORE_MAX = 8;

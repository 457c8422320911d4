import type { FeatureView } from '../../../membership/list/feature-view.ts';

type Paced = Pick<FeatureView, 'condition' | 'config'>;

/** Spaces the attempts of a request, from a quarter of a probe timeout to two. */
export class Retries {
  count = 0;
  readonly firstMs: number;
  readonly #view: Paced;
  #dueMs = -Infinity;

  constructor(view: Paced) {
    this.#view = view;
    this.firstMs = view.config.probeTimeoutMs / 4;
  }

  /** Counts an attempt, if one is due. */
  take(now: number): boolean {
    if (now < this.#dueMs) return false;
    const pauseMs = this.firstMs * (1 << Math.min(this.count++, BACKOFFS_MAX));
    this.#dueMs = now + this.#view.condition.stretch(pauseMs);
    return true;
  }
}

/** The time after which a copy is late: 250 ms by default. */
export function lateMsOf({ condition, config }: Paced): number {
  return condition.stretch(config.probeTimeoutMs / 2);
}

const BACKOFFS_MAX = 3;

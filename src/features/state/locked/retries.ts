import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { LockRoles } from '../../kit/lock-cover.ts';

export interface Paced {
  readonly view: FeatureView;
  readonly locks: () => LockRoles;
}

/** Spaces the attempts of a request, from a quarter of a probe timeout to two. */
export class Retries {
  count = 0;
  readonly firstMs: number;
  readonly #parts: Paced;
  #dueMs = -Infinity;

  constructor(parts: Paced) {
    this.#parts = parts;
    this.firstMs = parts.view.config.probeTimeoutMs / 4;
  }

  /** Counts an attempt, if one is due. */
  take(now: number): boolean {
    if (now < this.#dueMs) return false;
    const pauseMs = this.firstMs * (1 << Math.min(this.count++, BACKOFFS_MAX));
    this.#dueMs = now + this.#parts.locks().stretch(now, pauseMs);
    return true;
  }
}

/** The time after which a copy is late: 250 ms by default. */
export function lateMsOf({ condition, config }: FeatureView): number {
  return condition.stretch(config.probeTimeoutMs / 2);
}

const BACKOFFS_MAX = 3;

import type { SharedConfig } from '../../../membership/contract/process-shared-data.ts';

/** Spaces the attempts of a request, from a quarter of a probe timeout to two. */
export class Retries {
  count = 0;
  readonly firstMs: number;
  #dueMs = -Infinity;

  constructor({ probeTimeoutMs }: SharedConfig) {
    this.firstMs = probeTimeoutMs / 4;
  }

  /** Counts an attempt, if one is due. */
  take(now: number): boolean {
    if (now < this.#dueMs) return false;
    this.#dueMs = now + this.firstMs * (1 << Math.min(this.count++, BACKOFFS_MAX));
    return true;
  }
}

/** The time after which a copy is late: 250 ms by default. */
export function lateMsOf({ probeTimeoutMs }: SharedConfig): number {
  return probeTimeoutMs / 2;
}

const BACKOFFS_MAX = 3;

import { AGE_MS_MAX } from './member-info.ts';
import type { SharedConfig } from '../process-shared-data.ts';

/** End of each dead, left or evicted member, by slot. Old updates cannot resurrect them. */
export class Tombstones extends Map<number, number> {
  readonly #config: SharedConfig;

  constructor(config: SharedConfig) {
    super();
    this.#config = config;
  }

  /** Time since the member's end, as sent in updates; 0 without a tombstone. */
  ageMs(slot: number, now: number): number {
    const endedAtMs = this.get(slot);
    return endedAtMs === undefined
      ? 0
      : Math.min(AGE_MS_MAX, Math.max(0, Math.floor(now - endedAtMs)));
  }

  /** Takes over an earlier end, so that the tombstone expires at all nodes at the same time. */
  backdate(slot: number, endedAtMs: number): void {
    const known = this.get(slot);
    if (known !== undefined && endedAtMs < known) this.set(slot, endedAtMs);
  }

  /** Slots of tombstones that are too old, and the first ones above the limit. */
  *expired(now: number): Generator<number> {
    let surplus = this.size - this.#config.tombstonesMax;
    for (const [slot, endedAtMs] of this) {
      if (now - endedAtMs > this.#config.tombstoneMs || surplus-- > 0) yield slot;
    }
  }
}

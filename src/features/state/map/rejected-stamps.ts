/**
 * Remembers map entries that this node rejected because their stamps were in the future.
 *
 * Such an entry is accepted when its time has come. But it was written before this node rejected
 * it, so a value that this node has written since is newer, although its stamp is lower.
 */
import { compareStamps, type Stamp } from '../entries/hybrid-clock.ts';
import type { MapEntry } from '../entries/entry.ts';
import { BoundedMap } from '../../../core/index.ts';
import type { EntryRow } from '../table/entry-table.ts';

export class RejectedStamps {
  readonly #rejections = new BoundedMap<string, Rejection>(REJECTIONS_MAX);

  get size(): number {
    return this.#rejections.size;
  }

  add({ key, stamp }: MapEntry, now: number): void {
    const known = this.#rejections.get(key);
    if (known !== undefined && compareStamps(stamp, known.stamp) <= 0) return;
    this.#rejections.setNewest(key, { stamp, atMs: now });
  }

  /** True if this node rejected the entry before it wrote the one in `row`. */
  isNewer(row: EntryRow, { key, stamp }: MapEntry): boolean {
    const rejection = this.#rejections.get(key);
    if (rejection === undefined || compareStamps(stamp, rejection.stamp) !== 0) return false;
    return row.writtenMs > rejection.atMs;
  }
}

interface Rejection {
  readonly stamp: Stamp;
  readonly atMs: number;
}

/** Without the oldest ones, a wrong clock may replace values written since. */
export const REJECTIONS_MAX = 4096;

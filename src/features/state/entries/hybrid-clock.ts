/**
 * Hybrid logical clock (Kulkarni et al. 2014): its stamps are close to the wall clock, and higher
 * than all stamps created or received before.
 *
 * Differences to the paper: it learns from stamps of entries, not of messages, and a full count
 * moves the time on by a millisecond.
 */
import type { NodeId } from '../../../core/index.ts';
import { SKEW_MS_MAX } from '../../../membership/list/cluster-clock.ts';

/** Time and writer of an entry in the shared map. */
export interface Stamp {
  /** Whole milliseconds since 1970, 0 … 2^48 − 1. */
  readonly wallMs: number;
  /** Orders writes of the same millisecond, 0 … 2^16 − 1. */
  readonly count: number;
  readonly by: NodeId;
}

/** Returns a number below 0 if `a` was written before `b`. */
export function compareStamps(a: Stamp, b: Stamp): number {
  if (a.wallMs !== b.wallMs) return a.wallMs - b.wallMs;
  if (a.count !== b.count) return a.count - b.count;
  return a.by < b.by ? -1 : a.by > b.by ? 1 : 0;
}

const STAMP_WALL_MS_MAX = 2 ** 48 - 1;
const STAMP_COUNT_MAX = 2 ** 16 - 1;

export class HybridClock {
  #wallMs = 0;
  #count = 0;

  /** Time of the highest stamp. */
  get wallMs(): number {
    return this.#wallMs;
  }

  /** Creates the stamp of a new write. */
  next(wallMs: number, by: NodeId): Stamp {
    const now = Math.min(STAMP_WALL_MS_MAX, Math.max(0, Math.floor(wallMs)));
    if (now > this.#wallMs) {
      this.#wallMs = now;
      this.#count = 0;
    } else if (this.#count < STAMP_COUNT_MAX) {
      this.#count++;
    } else {
      this.#wallMs = Math.min(STAMP_WALL_MS_MAX, this.#wallMs + 1);
      this.#count = 0;
    }
    return { wallMs: this.#wallMs, count: this.#count, by };
  }

  /** Call for each received stamp, so that later writes get a higher one. */
  update({ wallMs, count }: Stamp): void {
    if (wallMs < this.#wallMs || (wallMs === this.#wallMs && count <= this.#count)) return;
    this.#wallMs = wallMs;
    this.#count = count;
  }
}

/**
 * Stamps further ahead of the local clock are rejected. Otherwise an entry with a stamp years ahead
 * could not be overwritten.
 */
export const STAMP_AHEAD_MS_MAX = SKEW_MS_MAX;

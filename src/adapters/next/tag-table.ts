/** Times at which updates of tags reached this process. Clocks of other machines play no part. */
import { createHash } from 'node:crypto';

/** A stale entry may be served while Next.js computes a new entry. */
export type EntryFreshness = 'fresh' | 'stale' | 'expired';

interface TagTimes {
  /** Entries that were started up to this time are expired. */
  readonly expiredMs: number;
  /** Entries that were started up to this time are stale, and expire at `deadlineMs`. */
  readonly staleMs: number;
  readonly deadlineMs: number;
}

export class TagTable {
  readonly #tags = new Map<number, TagTimes>();
  readonly #slots = new Map<number, TagTimes>();

  /** @param hash of a tag, or a slot for all its tags */
  update(hash: number, expireMs: number): void {
    const now = nowMs();
    const times = { expiredMs: -Infinity, staleMs: now, deadlineMs: now + expireMs };
    merge(hash === slotOf(hash) ? this.#slots : this.#tags, hash, times);
    if (this.#tags.size <= TAGS_MAX) return;
    for (const [oldest, evicted] of this.#tags) {
      if (this.#tags.size <= TAGS_MAX / 2) break;
      this.#tags.delete(oldest);
      merge(this.#slots, slotOf(oldest), evicted);
    }
  }

  /** @param startedMs time at which the computation of an entry began */
  freshness(hashes: readonly number[], startedMs: number): EntryFreshness {
    let freshness: EntryFreshness = 'fresh';
    const all = this.#slots.get(ALL_TAGS);
    for (const hash of hashes) {
      for (const times of [this.#tags.get(hash), this.#slots.get(slotOf(hash)), all]) {
        if (times === undefined) continue;
        const { expiredMs, staleMs } = current(times);
        if (startedMs <= expiredMs) return 'expired';
        if (startedMs <= staleMs) freshness = 'stale';
      }
    }
    return freshness;
  }
}

/** The monotonic clock that Next.js uses for its entries. */
export function nowMs(): number {
  return performance.timeOrigin + performance.now();
}

export function hashTag(tag: string): number {
  return createHash('sha256').update(tag).digest().readUIntBE(0, 6);
}

export function slotOf(hash: number): number {
  return hash === ALL_TAGS ? hash : hash % SLOTS;
}

/** Keeps the stricter of two times, so that no update weakens another update. */
function merge(table: Map<number, TagTimes>, key: number, times: TagTimes): void {
  const [a, b] = [current(table.get(key) ?? times), current(times)];
  table.set(key, {
    expiredMs: Math.max(a.expiredMs, b.expiredMs),
    staleMs: Math.max(a.staleMs, b.staleMs),
    deadlineMs: Math.min(a.deadlineMs, b.deadlineMs),
  });
}

function current(times: TagTimes): TagTimes {
  if (nowMs() < times.deadlineMs) return times;
  const expiredMs = Math.max(times.expiredMs, times.staleMs);
  return { expiredMs, staleMs: -Infinity, deadlineMs: Infinity };
}

/** Groups of tags, each with a key in the shared map: a quarter of its keys. Same on all nodes. */
const SLOTS = 16_384;
/** Additional slot that contains every tag. */
export const ALL_TAGS = SLOTS;
/** Some 8 MB. Older tags remain only as a time of their slot. */
const TAGS_MAX = 65_536;

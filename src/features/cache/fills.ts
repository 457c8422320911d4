/**
 * Follows the loads of a program that calls `get`, loads by itself, and then calls `set`. Such a
 * *fill* must not undo a delete that came in between.
 *
 * Nothing says which miss a `set` belongs to, so they are paired in order: each miss that a delete
 * has outdated affects one `set`. If a newer miss is open by then, the loads may have finished out
 * of order, so the fills of the next second get a short TTL. A slower load can still store an old
 * value, because it looks the same as a new write after a miss that was never filled.
 */
import { BoundedMap } from '../../core/index.ts';
import type { Target } from './messages.ts';
import { isHit } from './store.ts';

interface Fill {
  readonly tags: readonly string[];
  /** Misses since the last delete that have had no `set` yet. */
  fresh: number;
  /** Timeout of the last of them. */
  untilMs: number;
  /** Such misses before that delete, and the timeout of the last one. */
  outdated: number;
  outdatedUntilMs: number;
  /** True if the last delete came from the same store. */
  isOwnDelete: boolean;
  /** Until then, a `set` that is paired with a fresh miss may come from an overtaken load. */
  ambiguousUntilMs: number;
}

export class Fills {
  /** Number of fills that have ended. */
  count = 0;
  /** By the store that makes the calls, and then by key in the order of the last miss. */
  readonly #byStore = new Map<object, BoundedMap<string, Fill>>();

  begin(store: object, key: string, tags: readonly string[], now: number, timeoutMs: number): void {
    const fill = this.#find(store, key, now) ?? {
      tags,
      fresh: 0,
      untilMs: 0,
      outdated: 0,
      outdatedUntilMs: -Infinity,
      isOwnDelete: false,
      ambiguousUntilMs: -Infinity,
    };
    fill.fresh++;
    fill.untilMs = now + timeoutMs;
    const byKey = this.#byStore.get(store) ?? new BoundedMap<string, Fill>(KEYS_MAX);
    this.#byStore.set(store, byKey.setNewest(key, fill));
  }

  /** Returns the longest time for which the value of this `set` may be kept. */
  end(store: object, key: string, now: number): number {
    const fill = this.#find(store, key, now);
    if (fill === undefined) return Infinity;
    this.count++;
    const isOutdated = fill.outdated > 0;
    if (isOutdated) fill.outdated--;
    else fill.fresh--;
    if (fill.fresh + fill.outdated === 0) this.#byStore.get(store)!.delete(key);
    if (!isOutdated) return now < fill.ambiguousUntilMs ? SHORT_TTL_MS : Infinity;
    if (fill.fresh > 0) fill.ambiguousUntilMs = now + AMBIGUOUS_MS;
    return fill.isOwnDelete ? SHORT_TTL_MS : 0;
  }

  /** @param deleter the store that made the call, if it is on this node */
  outdate(target: Target, now: number, deleter: object | undefined): void {
    for (const [store, byKey] of this.#byStore) {
      for (const key of target.scope === 'key' ? [target.name] : byKey.keys()) {
        const fill = this.#find(store, key, now);
        if (fill === undefined || !isHit(target, key, fill.tags)) continue;
        fill.outdated += fill.fresh;
        fill.fresh = 0;
        fill.outdatedUntilMs = fill.untilMs;
        fill.isOwnDelete = store === deleter;
      }
    }
  }

  removeExpired(now: number): void {
    for (const [store, byKey] of this.#byStore) {
      for (const [key, { untilMs }] of byKey) {
        if (untilMs > now) break;
        byKey.delete(key);
      }
      if (byKey.size === 0) this.#byStore.delete(store);
    }
  }

  #find(store: object, key: string, now: number): Fill | undefined {
    const fill = this.#byStore.get(store)?.get(key);
    if (fill === undefined || now >= fill.untilMs) return undefined;
    if (now >= fill.outdatedUntilMs) fill.outdated = 0;
    return fill;
  }
}

/** Far more loads than a database runs at once. */
const KEYS_MAX = 16_384;
/** Lets a program read its own write, and bounds the time for which an old value can show. */
const SHORT_TTL_MS = 1000;
/** Ends when the first short-lived value expires, so the fill after that gets its full TTL. */
const AMBIGUOUS_MS = SHORT_TTL_MS;

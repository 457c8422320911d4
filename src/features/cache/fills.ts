/**
 * Follows the loads of a program that calls `get`, loads by itself, and then calls `set`. Such a
 * *fill* must not undo a delete that came in between.
 *
 * Nothing says to which miss a `set` belongs. So until the misses before a delete have timed out,
 * a value is dropped if it is theirs by the order of the calls, or if no later miss explains it.
 * Other values are kept only briefly. Dropping them too would leave a busy key uncached for long.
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
    const { fresh, outdated } = fill;
    if (fresh + outdated > 0) this.count++;
    fill.fresh = Math.max(0, fresh - 1);
    fill.outdated = Math.max(0, outdated - 1);
    if (now < fill.outdatedUntilMs) return fresh === 0 || outdated > 0 ? 0 : DOUBTED_TTL_MS;
    if (fill.fresh === 0) this.#byStore.get(store)!.delete(key);
    return Infinity;
  }

  outdate(target: Target): void {
    for (const byKey of this.#byStore.values()) {
      for (const key of target.scope === 'key' ? [target.name] : byKey.keys()) {
        const fill = byKey.get(key);
        if (fill === undefined || fill.fresh === 0 || !isHit(target, key, fill.tags)) continue;
        fill.outdated += fill.fresh;
        fill.fresh = 0;
        fill.outdatedUntilMs = fill.untilMs;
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
    return fill !== undefined && now < fill.untilMs ? fill : undefined;
  }
}

/** Far more loads than a database runs at once. */
const KEYS_MAX = 16_384;
/** Bounds both the loads of a key, and the time for which an old value can show. */
const DOUBTED_TTL_MS = 1000;

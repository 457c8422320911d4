/**
 * Follows the loads of a program that calls `get`, loads by itself, and then calls `set`. Such a
 * *fill* must not undo a delete that came in between.
 *
 * Nothing says to which miss a `set` belongs. So each miss before a delete costs two values: that
 * of the next `set`, in case the loads end in order, and that of a `set` that no later miss
 * explains. Waiting for all misses instead would leave a key uncached after each failed load.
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
  /** Such misses before that delete. */
  outdated: number;
  outdatedUntilMs: number;
  /** Number of next values that are not kept. */
  doubted: number;
}

export class Fills {
  /** Number of fills that have ended. */
  count = 0;
  /** In the order of their last miss. */
  readonly #byKey = new BoundedMap<string, Fill>(KEYS_MAX);

  begin(key: string, tags: readonly string[], now: number, timeoutMs: number): void {
    const fill = this.#find(key, now) ?? {
      tags,
      fresh: 0,
      untilMs: 0,
      outdated: 0,
      outdatedUntilMs: 0,
      doubted: 0,
    };
    fill.fresh++;
    fill.untilMs = now + timeoutMs;
    this.#byKey.setNewest(key, fill);
  }

  /** Returns false if the value of this `set` may be older than a delete. */
  end(key: string, now: number): boolean {
    const fill = this.#find(key, now);
    if (fill === undefined) return true;
    this.count++;
    if (now >= fill.outdatedUntilMs) fill.outdated = fill.doubted = 0;
    const isKept = fill.outdated === 0 || (fill.fresh > 0 && fill.doubted <= 0);
    fill.doubted--;
    if (fill.fresh > 0) fill.fresh--;
    else fill.outdated--;
    if (fill.fresh + fill.outdated <= 0) this.#byKey.delete(key);
    return isKept;
  }

  outdate(target: Target): void {
    for (const key of target.scope === 'key' ? [target.name] : this.#byKey.keys()) {
      const fill = this.#byKey.get(key);
      if (fill === undefined || fill.fresh === 0 || !isHit(target, key, fill.tags)) continue;
      fill.doubted = fill.outdated += fill.fresh;
      fill.fresh = 0;
      fill.outdatedUntilMs = fill.untilMs;
    }
  }

  removeExpired(now: number): void {
    for (const [key, { untilMs }] of this.#byKey) {
      if (untilMs > now) return;
      this.#byKey.delete(key);
    }
  }

  #find(key: string, now: number): Fill | undefined {
    const fill = this.#byKey.get(key);
    return fill !== undefined && now < fill.untilMs ? fill : undefined;
  }
}

/** Far more loads than a database runs at once. */
const KEYS_MAX = 16_384;

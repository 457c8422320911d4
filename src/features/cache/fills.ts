/**
 * Follows the loads of a program that calls `get`, loads by itself, and then calls `set`. Such a
 * *fill* must not undo a delete that came in between.
 *
 * Nothing says to which miss a `set` belongs. So after a delete no value of the key is kept until
 * each miss has had its `set`, or those before the delete have timed out.
 */
import { BoundedMap } from '../../core/index.ts';
import type { Target } from './messages.ts';
import { isHit } from './store.ts';

interface Fill {
  readonly tags: readonly string[];
  /** Misses that have had no `set` yet. */
  open: number;
  /** Timeout of the last miss. */
  untilMs: number;
  /** Timeout of the last miss before a delete. */
  outdatedUntilMs: number;
  /** Until then further misses wait, because overlapping fills of a busy key never all end. */
  drainUntilMs?: number;
}

export class Fills {
  /** Number of fills that have ended. */
  count = 0;
  /** In the order of their last miss. */
  readonly #byKey = new BoundedMap<string, Fill>(KEYS_MAX);

  begin(key: string, tags: readonly string[], now: number, timeoutMs: number): void {
    const fill = this.#find(key, now) ?? { tags, open: 0, untilMs: 0, outdatedUntilMs: -Infinity };
    fill.open++;
    fill.untilMs = now + timeoutMs;
    this.#byKey.setNewest(key, fill);
  }

  /** Returns false if the value of this `set` may be older than a delete. */
  end(key: string, now: number): boolean {
    const fill = this.#find(key, now);
    if (fill === undefined) return true;
    this.count++;
    if (--fill.open === 0) this.#byKey.delete(key);
    if (now >= fill.outdatedUntilMs) return true;
    if (fill.open > 1) fill.drainUntilMs ??= now + DRAIN_MS;
    return false;
  }

  isDraining(key: string, now: number): boolean {
    return now < (this.#byKey.get(key)?.drainUntilMs ?? now);
  }

  outdate(target: Target): void {
    for (const key of target.scope === 'key' ? [target.name] : this.#byKey.keys()) {
      const fill = this.#byKey.get(key);
      if (fill && isHit(target, key, fill.tags)) fill.outdatedUntilMs = fill.untilMs;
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
/** Longer than most loads. A miss whose load has failed never gets its `set`. */
const DRAIN_MS = 1000;

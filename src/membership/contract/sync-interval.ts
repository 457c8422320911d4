/**
 * Time until the next sync of state with a random member.
 *
 * The interval is shortest after a sync that found differences, and short after a write, because
 * gossip may not have reached all members. It doubles after each sync without differences, up to
 * the longest interval. That grows with the cluster like the push-pull interval of memberlist: once
 * more for each doubling beyond 32 members. Jitter prevents that nodes sync at the same time.
 */
import { log2, type Random } from '../../core/index.ts';

export class SyncInterval {
  readonly #baseMs: number;
  readonly #isAdaptive: boolean;
  #waitMs: number;

  /**
   * @param baseMs longest interval of a small cluster
   * @param isAdaptive false: the interval is always `baseMs`
   */
  constructor(baseMs: number, isAdaptive = true) {
    this.#baseMs = baseMs;
    this.#isAdaptive = isAdaptive;
    this.#waitMs = isAdaptive ? baseMs / SHORTEST_DIVISOR : baseMs;
  }

  /** Sets the shortest interval, because there are differences. Returns true if it was longer. */
  syncNow(): boolean {
    if (!this.#isAdaptive) return false;
    const isShortened = this.#waitMs > this.#baseMs / SHORTEST_DIVISOR;
    this.#waitMs = this.#baseMs / SHORTEST_DIVISOR;
    return isShortened;
  }

  /** Shortens the interval after a write. Returns true if it was longer. */
  syncSoon(): boolean {
    const soonMs = this.#baseMs / SOON_DIVISOR;
    if (!this.#isAdaptive || this.#waitMs <= soonMs) return false;
    this.#waitMs = soonMs;
    return true;
  }

  /** Doubles the interval after a sync without differences. */
  backOff(): void {
    this.#waitMs *= 2;
  }

  /** Returns the time until the next sync. */
  nextMs(live: number, random: Random): number {
    const longestMs = this.#baseMs * (this.#isAdaptive ? sizeFactor(live) : 1);
    this.#waitMs = Math.min(this.#waitMs, longestMs);
    return this.#waitMs * (1 - JITTER + 2 * JITTER * random.float());
  }
}

/** Factor of the longest interval: 1 up to 32 members, 3 for 100, 6 for 1,000. */
export function sizeFactor(live: number): number {
  return 1 + Math.max(0, Math.ceil(log2(live / SCALE_THRESHOLD)));
}

/** Part of `baseMs` for the shortest interval: about a second by default. */
const SHORTEST_DIVISOR = 32;
/** Part of `baseMs` after a write. */
const SOON_DIVISOR = 4;
/** Largest cluster with the normal interval: memberlist's `pushPullScaleThreshold`. */
const SCALE_THRESHOLD = 32;
const JITTER = 0.25;

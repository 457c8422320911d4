/**
 * The join requests that have neither failed nor been accepted.
 *
 * A seed may have read a request and crashed, so requests are repeated. But each repeat delays a
 * seed that is only busy, so the wait for one grows with the time that it has taken already.
 */
import type { Address } from '../../core/index.ts';
import { IDLE_MS } from '../../core/transport/connection-rules.ts';

export class OpenRequests {
  readonly #bySeed = new Map<Address, { readonly firstMs: number; lastMs: number }>();

  has(seed: Address): boolean {
    return this.#bySeed.has(seed);
  }

  add(seed: Address, now: number): void {
    this.#bySeed.getOrInsert(seed, { firstMs: now, lastMs: now }).lastMs = now;
  }

  delete(seed: Address): void {
    this.#bySeed.delete(seed);
  }

  /** Forgets the seeds that discovery no longer lists. */
  keepOnly(seeds: readonly Address[]): void {
    for (const seed of this.#bySeed.keys()) if (!seeds.includes(seed)) this.#bySeed.delete(seed);
  }

  /** Time since the first request. */
  waitedMs(seed: Address, now: number): number {
    return now - (this.#bySeed.get(seed)?.firstMs ?? now);
  }

  /** True if even a busy seed should be asked again. */
  isOverdue(seed: Address, now: number): boolean {
    const { firstMs, lastMs } = this.#bySeed.get(seed)!;
    // By then, a host has failed a request that the other process hasn't read.
    return now - lastMs >= Math.min(GROWTH * (lastMs - firstMs), IDLE_MS);
  }
}

/** The repeats then come after about 1, 8 and 35 s. */
const GROWTH = 3;

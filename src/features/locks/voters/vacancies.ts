/**
 * The time for which no process at an address can have led, also across restarts of that process.
 *
 * An answer tells only about its own process, and an earlier one may have passed its seat to a node
 * that no list shows yet. So the polls must have seen the address throughout: empty, or with a
 * process that could not lead before the next poll. Such a process has no seat, and its quiet is
 * too short for a founding.
 */
import type { Address } from '../../../core/index.ts';
import { SILENCE_MS } from '../contract/limits.ts';

interface Vacancy {
  readonly sinceMs: number;
  /** Time before which a poll must see the address again. */
  readonly untilMs: number;
}

export class Vacancies {
  readonly #vacancies = new Map<Address, Vacancy>();

  /** Returns -Infinity if the last process that a poll saw at the address could lead. */
  lastedMs(address: Address, now: number): number {
    return now - (this.#vacancies.get(address)?.sinceMs ?? Infinity);
  }

  /** Notes that the address has no process, or one that cannot lead before `harmlessUntilMs`. */
  extend(address: Address, now: number, harmlessUntilMs = Infinity): void {
    const known = this.#vacancies.get(address);
    const isUnbroken = known !== undefined && now < known.untilMs;
    // In a longer gap, a process may have taken a seat, passed it on, and ended.
    const untilMs = Math.min(now + SILENCE_MS, harmlessUntilMs);
    this.#vacancies.set(address, { sinceMs: isUnbroken ? known.sinceMs : now, untilMs });
  }

  end(address: Address): void {
    this.#vacancies.delete(address);
  }

  prune(now: number): void {
    for (const [address, { untilMs }] of this.#vacancies) if (now >= untilMs) this.end(address);
  }
}

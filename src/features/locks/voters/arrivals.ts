/** Finds out whether new addresses keep appearing while there is no leader. Only for messages. */
import type { Address } from '../../../core/index.ts';

export class Arrivals {
  /** True for each address of the last poll that the first poll did not have. */
  #isNew = new Map<Address, boolean>();
  #firstPollMs = Infinity;
  /** Number of polls with a new address, after the time that a founding takes. */
  #latePolls = 0;

  /** Returns the new addresses, once they have put a founding off more than once. */
  handlePoll(addresses: readonly Address[], now: number, settleMs: number): Set<Address> {
    if (addresses.length === 0) return new Set();
    const before = this.#isNew;
    this.#firstPollMs = Math.min(this.#firstPollMs, now);
    this.#isNew = new Map(addresses.map((each) => [each, before.get(each) ?? before.size > 0]));
    const isLate = now - this.#firstPollMs > settleMs;
    if (isLate && addresses.some((each) => !before.has(each))) this.#latePolls++;
    return new Set(addresses.filter((each) => this.#latePolls > 1 && this.#isNew.get(each)));
  }

  clear(): void {
    if (this.#isNew.size > 0) this.#isNew.clear();
    this.#firstPollMs = Infinity;
    this.#latePolls = 0;
  }
}

/** Finds out whether new addresses keep appearing while there is no leader. Only for messages. */
import type { Address } from '../../../core/index.ts';

export class Arrivals {
  /** True for each address of the last poll that the first poll did not have. */
  #isNew = new Map<Address, boolean>();
  /** New addresses that had a process in the last poll, or may have had one. */
  #running: readonly Address[] = [];
  #firstPollMs = Infinity;
  /** Number of polls with a new address, after the time that a founding takes. */
  #latePolls = 0;
  /** Number of processes at new addresses that have exited. */
  #exits = 0;

  /** True if new processes also keep exiting. Otherwise the cluster is just growing. */
  get isCrashLoop(): boolean {
    return this.#exits > 1;
  }

  /** Returns the new addresses, once they have put a founding off more than once. */
  handlePoll(
    addresses: readonly Address[],
    refused: ReadonlySet<Address>,
    now: number,
    settleMs: number,
  ): Set<Address> {
    if (addresses.length === 0) return new Set();
    const before = this.#isNew;
    this.#firstPollMs = Math.min(this.#firstPollMs, now);
    this.#isNew = new Map(addresses.map((each) => [each, before.get(each) ?? before.size > 0]));
    const isLate = now - this.#firstPollMs > settleMs;
    if (isLate && addresses.some((each) => !before.has(each))) this.#latePolls++;
    const added = addresses.filter((each) => this.#isNew.get(each));
    const running = new Set(added.filter((each) => !refused.has(each)));
    this.#exits += this.#running.filter((each) => !running.has(each)).length;
    this.#running = [...running];
    return new Set(this.#latePolls > 1 ? added : []);
  }

  clear(): void {
    if (this.#isNew.size > 0) this.#isNew.clear();
    this.#running = [];
    this.#firstPollMs = Infinity;
    this.#latePolls = this.#exits = 0;
  }
}

/**
 * Tells from the renewals of entries how many processes run at an address.
 *
 * A firewall can refuse connections to a running process, and two containers can have one address.
 * A crashed process leaves an entry, too, but that entry no longer changes.
 */
import { withoutStream, type Address } from '../../../core/index.ts';

export interface ListEntry {
  /** Belongs to one process at one address. */
  readonly id: string;
  readonly address: Address;
  /** Changes with each renewal. */
  readonly version: string;
}

/** Times are numbers of reads, so that a slow source gives its renewals more time. */
interface SeenEntry {
  readonly version: string;
  readonly firstRead: number;
  /** The last read that showed another version than the read before. */
  readonly renewedRead: number;
}

export class Renewals {
  #reads = 0;
  #entries = new Map<Address, Map<string, SeenEntry>>();

  handleRead(entries: readonly ListEntry[]): void {
    const read = ++this.#reads;
    const before = this.#entries;
    this.#entries = new Map();
    for (const { id, address, version } of entries) {
      const place = withoutStream(address);
      let seen = before.get(place)?.get(id) ?? { version, firstRead: read, renewedRead: -Infinity };
      if (seen.version !== version) seen = { ...seen, version, renewedRead: read };
      this.#entries.set(place, (this.#entries.get(place) ?? new Map()).set(id, seen));
    }
  }

  /** Counts only processes that have run at the same time, because a restart also gives two. */
  runningAt(address: Address): number {
    const entries = [...(this.#entries.get(withoutStream(address))?.values() ?? [])];
    const renewed = entries.filter(
      ({ renewedRead }) => this.#reads - renewedRead < READS_UNTIL_END,
    );
    const countAt = (read: number): number =>
      renewed.filter(({ firstRead, renewedRead }) => firstRead <= read && read < renewedRead)
        .length;
    return Math.max(0, ...renewed.map(({ firstRead }) => countAt(firstRead)));
  }
}

/** Reads without a renewal until a process counts as ended. They fit into a founding's wait. */
const READS_UNTIL_END = 5;

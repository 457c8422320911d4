/**
 * Decides which processes are gone. One that has only fallen silent may be running behind a cut.
 *
 * A process is gone if it has left, is replaced at its address, has stopped renewing its entry,
 * refuses connections on this machine, was dropped by its source, or is missing from a source that
 * lists every process. `startAloneAfterMs` excuses those that this node has never met.
 */
import { BoundedMap, isOnMachineOf, withoutStream, type Address } from '../../core/index.ts';
import type { MemberList } from '../list/member-list.ts';
import type { CandidateList } from '../list/missing-process.ts';
import { isGuest } from '../members/guest.ts';
import type { Candidate } from './candidate.ts';
import type { Listing } from './listing.ts';

interface Table extends Pick<CandidateList, 'isOverridden' | 'wasDropped'> {
  readonly listings: ReadonlyMap<string, Listing>;
}

export class Unreached {
  readonly #view: MemberList;
  readonly #table: Table;
  /** The addresses on this machine that have refused a connection since they had a live member. */
  readonly #refused = new BoundedMap<Address, true>(REFUSED_MAX);
  /** A node that is alone asks at each write. */
  #cache: { readonly key: string; readonly places: ReadonlySet<Address> } | undefined;

  constructor(view: MemberList, table: Table) {
    this.#view = view;
    this.#table = table;
  }

  /** True if a process may run at a listed address without any sign of it. */
  mayHide({ isListed, place, state }: Candidate, { showsEnds }: Listing): boolean {
    if (!isListed || showsEnds) return false;
    // A firewall can refuse for a running process.
    return state === 'silent' || (state === 'refusing' && !this.#isLocal(place));
  }

  /** See `CandidateList.unreached`. */
  places(now: number): ReadonlySet<Address> {
    const isOverridden = this.#table.isOverridden(now);
    const key = `${this.#view.roster.version} ${isOverridden}`;
    if (this.#cache?.key !== key) this.#cache = { key, places: this.#find(isOverridden) };
    return this.#cache.places;
  }

  handleTableChange(): void {
    this.#cache = undefined;
  }

  handleRefusal(address: Address): void {
    if (!this.#isLocal(withoutStream(address))) return;
    this.#refused.setNewest(withoutStream(address), true);
    this.#cache = undefined;
  }

  handleLive(address: Address): void {
    this.#refused.delete(withoutStream(address));
  }

  #find(isOverridden: boolean): Set<Address> {
    const { book, roster, self, tombstones } = this.#view;
    const [places, listed] = [new Set<Address>(), new Set<Address>()];
    let isComplete = false;
    for (const listing of this.#table.listings.values()) {
      isComplete ||= listing.reportCount > 0 && listing.report.isFixed !== true;
      for (const row of listing.rows.values()) {
        const mayRun = row.state === 'missing' || this.mayHide(row, listing);
        if (mayRun && (row.isMet || !isOverridden)) places.add(row.place);
        listed.add(row.place);
      }
    }
    // Fixed addresses say nothing about the other members.
    for (const [slot, endedMs] of isComplete ? [] : tombstones) {
      const info = roster.info(slot)!;
      const place = withoutStream(book.addressOf(info.peer));
      if (roster.status(slot) !== 'dead' || isGuest(info) || listed.has(place)) continue;
      if (this.#refused.has(place) || this.#table.wasDropped(info.nodeId)) continue;
      if (endedMs >= self.startedMs || !isOverridden) places.add(place);
    }
    for (const { peer } of [self.info, ...this.#view.liveMembers()])
      places.delete(withoutStream(book.addressOf(peer)));
    return places;
  }

  #isLocal(place: Address): boolean {
    const { book, self } = this.#view;
    return isOnMachineOf(withoutStream(book.addressOf(self.info.peer)), place);
  }
}

/** More processes than crash on one machine. One that is forgotten is dialed again. */
const REFUSED_MAX = 1024;

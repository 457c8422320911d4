/**
 * Tracks whether this node has seen every deletion in the shared map.
 *
 * Tombstones are kept for `tombstoneMs`. If this node was offline for longer, others may have
 * deleted some of its entries: they are stale. A sync with a member that has seen every deletion
 * removes the stale entries that this member does not have. If there is no such member, for example
 * after a stop of the whole cluster, nothing is removed, and a deleted value may return.
 */
import { coverageMark } from '../../../core/index.ts';
import type { MapStatus } from '../wire/messages.ts';
import type { StateEnv } from '../wire/env.ts';
import { encodeMapStatus } from '../wire/saved-entries.ts';
import type { EntryRow } from '../table/entry-table.ts';

export class MapCompleteness {
  readonly #stale = new Set<EntryRow>();
  /** Time since which this node has missed no deletion. */
  #noGapSinceMs = Infinity;
  #isComplete = false;
  #savedStatus: MapStatus = 'fresh';

  get status(): MapStatus {
    if (this.#stale.size > 0) return 'doubtful';
    return this.#isComplete ? 'whole' : 'fresh';
  }

  isStale(row: EntryRow): boolean {
    return this.#stale.has(row);
  }

  markStale(rows: Iterable<EntryRow>): void {
    this.#isComplete = false;
    this.#noGapSinceMs = Infinity;
    for (const row of rows) this.#stale.add(row);
  }

  /** For a row that has a new entry or is removed. */
  unmarkStale(row: EntryRow): void {
    this.#stale.delete(row);
  }

  /** The map is complete after `tombstoneMs`, because all older tombstones have expired. */
  updateStatus(now: number, tombstoneMs: number): void {
    this.#noGapSinceMs = Math.min(this.#noGapSinceMs, now);
    if (this.#stale.size === 0 && now - this.#noGapSinceMs >= tombstoneMs) this.#isComplete = true;
  }

  /** @param wasAbsent true if this node was offline for longer than tombstones are kept */
  restore(savedStatus: MapStatus, wasAbsent: boolean, rows: Iterable<EntryRow>): void {
    this.#savedStatus = savedStatus;
    if (wasAbsent || savedStatus === 'doubtful') this.markStale(rows);
    else this.#isComplete = savedStatus === 'whole';
  }

  /** Saves a changed status, because stale entries must stay stale after a restart. */
  saveStatus(env: StateEnv): void {
    const { status } = this;
    if (status === this.#savedStatus || status === 'fresh') return;
    this.#savedStatus = status;
    env.save(encodeMapStatus(status));
  }

  /** Call after a sync with a member that has seen every deletion. */
  markComplete(): void {
    if (this.#stale.size > 0) coverageMark('map-doubt-ended');
    this.#stale.clear();
    this.#isComplete = true;
  }
}

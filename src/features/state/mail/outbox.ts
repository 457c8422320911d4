/**
 * The recent writes of this node to one key space, in order. Each receiver has a position in it, so
 * a slow one costs no memory, and never gets a write that a newer one has replaced.
 */
import { Fifo } from '../../../core/limits/fifo.ts';
import type { Entry } from '../entry.ts';
import { entryWithAge, type EntryRow } from '../entry-table.ts';

/** The entries of one message, and the position after them. */
export interface OutboxPage {
  readonly entries: readonly Entry[];
  readonly end: number;
}

export class Outbox {
  /** A receiver before this position lacks a write that is no longer here. */
  lostEnd = 0;
  readonly #writes = new Fifo<Write>();
  #start = 0;

  get size(): number {
    return this.#writes.length;
  }

  /** Position of the next write. */
  get end(): number {
    return this.#start + this.#writes.length;
  }

  add(row: EntryRow): void {
    this.#writes.push({ row, change: row.change });
  }

  /** Position of the last `count` writes, as far as they are here. */
  positionOfLast(count: number): number {
    return Math.max(this.#start, this.end - count);
  }

  pageAt(position: number, now: number): OutboxPage {
    const entries: Entry[] = [];
    let bytes = 0;
    let end = Math.max(position, this.#start);
    for (; end < this.end; end++) {
      const { row, change } = this.#writes.at(end - this.#start)!;
      if (row.change !== change) continue;
      bytes += row.bytes;
      if (bytes > PAGE_BYTES_MAX && entries.length > 0) break;
      entries.push(entryWithAge(row, now));
    }
    return { entries, end };
  }

  /** Drops the oldest writes if they are replaced, too many, or from before `timeMs`. */
  dropBefore(timeMs: number): void {
    for (let first = this.#writes.head; first !== undefined; first = this.#writes.head) {
      const isCurrent = first.row.change === first.change;
      if (isCurrent && first.row.writtenMs >= timeMs && this.size <= OUTBOX_WRITES_MAX) return;
      this.#writes.shift();
      this.#start++;
      if (isCurrent) this.lostEnd = this.#start;
    }
  }
}

interface Write {
  readonly row: EntryRow;
  /** The row has another number once the entry is replaced or removed. */
  readonly change: number;
}

/** A page fills a batch of the channel. */
export const PAGE_BYTES_MAX = 59_000;
/** As many as the map has keys by default: 3 MB. */
export const OUTBOX_WRITES_MAX = 65_536;

/**
 * The recent writes of this node to one key space, and its requests to confirm them, in order. Each
 * receiver has a position in it, so a slow one costs no memory, and never gets a replaced write.
 */
import type { Peer } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { EntryRow } from '../table/entry-table.ts';
import { mailedLengthOf } from '../entries/value.ts';
import type { StateParcel } from '../wire/mail-messages.ts';

export interface OutboxItem {
  readonly row: EntryRow;
  /** The row has another number once the entry is replaced or removed. */
  readonly change: number;
  readonly request: Request | undefined;
}

/** Asks some members to confirm a write. */
export interface Request {
  readonly waitId: number;
  readonly peers: readonly Peer[];
}

/** The items of one message, and the position in the outbox after them. */
export interface Page {
  readonly items: readonly OutboxItem[];
  readonly end: number;
  /** The groups of members that its items ask to confirm. */
  readonly groups: readonly (readonly Peer[])[];
  /** Receivers in the same groups share a parcel. */
  readonly parcels: Map<string, StateParcel>;
}

export class Outbox {
  /** A receiver before this position lacks a write that is no longer here. */
  lostEnd = 0;
  readonly #items = new Fifo<OutboxItem>();
  #start = 0;

  get size(): number {
    return this.#items.length;
  }

  /** Position of the next item. */
  get end(): number {
    return this.#start + this.#items.length;
  }

  add(row: EntryRow, request: Request | undefined): void {
    this.#items.push({ row, change: row.change, request });
  }

  /** Position of the last `count` items, as far as they are here. */
  positionOfLast(count: number): number {
    return Math.max(this.#start, this.end - count);
  }

  pageAt(position: number): Page {
    const items: OutboxItem[] = [];
    const groups = new Set<readonly Peer[]>();
    let bytes = 0;
    let index = Math.max(position - this.#start, 0);
    for (const { size } = this; index < size; index++) {
      const item = this.#items.at(index)!;
      if (!isCurrent(item)) continue;
      bytes += mailBytesOf(item.row);
      if (bytes > PAGE_BYTES_MAX && items.length > 0) break;
      items.push(item);
      if (item.request !== undefined) groups.add(item.request.peers);
    }
    return { items, end: this.#start + index, groups: [...groups], parcels: new Map() };
  }

  /** Drops the oldest items if they are replaced, too many, or from before `timeMs`. */
  dropBefore(timeMs: number): void {
    for (let first = this.#items.head; first !== undefined; first = this.#items.head) {
      if (isCurrent(first) && first.row.writtenMs >= timeMs && this.size <= OUTBOX_ITEMS_MAX)
        return;
      this.#items.shift();
      this.#start++;
      if (isCurrent(first)) this.lostEnd = this.#start;
    }
  }
}

/** Maximum size of a row in a page. */
export function mailBytesOf({ bytes, entry }: EntryRow): number {
  return bytes + mailedLengthOf(entry.value) + ITEM_BYTES_MAX;
}

/** The request of a replaced write is left to the next one, or to the next round. */
function isCurrent({ change, row }: OutboxItem): boolean {
  return row.change === change;
}

/** A page fills a batch of the channel. */
export const PAGE_BYTES_MAX = 59_000;
/** The id of a wait and the length of a value, as varints. */
const ITEM_BYTES_MAX = 10;
/** An outbox holds as many writes as the map has keys by default. They take 3 MB. */
export const OUTBOX_ITEMS_MAX = 65_536;

/**
 * Deleted keys of one key space, the oldest deletion first.
 *
 * Their number is limited apart from that of the keys with a value. All nodes must drop the same
 * tombstones, or they would send them to each other again and again. So the order is that of the
 * entries, which is the same everywhere, and not the time at which a node learnt of them.
 */
import { partitionPoint } from '../../../core/partition-point.ts';
import { compareEntries, type Entry } from './entry.ts';

export class TombstoneList<R extends { readonly entry: Entry }> {
  readonly #max: number;
  readonly #rows: R[] = [];

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#rows.length;
  }

  get rows(): readonly R[] {
    return this.#rows;
  }

  get oldest(): R | undefined {
    return this.#rows[0];
  }

  get isOverfull(): boolean {
    return this.#rows.length > this.#max;
  }

  /** True if this tombstone would not be dropped at once. */
  accepts(entry: Entry): boolean {
    if (this.#rows.length < this.#max) return true;
    return this.oldest !== undefined && compareDeletions(entry, this.oldest.entry) > 0;
  }

  add(row: R): void {
    this.#rows.splice(this.#indexOf(row.entry), 0, row);
  }

  delete(row: R): void {
    const index = this.#indexOf(row.entry);
    if (this.#rows[index] === row) this.#rows.splice(index, 1);
  }

  /** Index of the first tombstone that is not older. New deletions usually come last. */
  #indexOf(entry: Entry): number {
    return partitionPoint(this.#rows, (row) => compareDeletions(row.entry, entry) < 0);
  }
}

/** Total order: entries of different keys may have the same rank. */
function compareDeletions(a: Entry, b: Entry): number {
  return compareEntries(a, b) || (a.key < b.key ? -1 : Number(a.key > b.key));
}

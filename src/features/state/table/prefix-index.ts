import { partitionPoint } from '../../../core/partition-point.ts';

/**
 * Finds the rows whose keys start with a prefix, without reading the others.
 *
 * A write only appends to a list, which reads scan. That list is merged into the sorted rows once
 * scanning it has cost as much as the merge would, so neither a single read nor a burst of writes
 * pays for sorting.
 */
interface Row {
  readonly entry: { readonly key: string };
  /** 0 once the row is removed. */
  readonly change: number;
}

export class PrefixIndex<R extends Row> {
  /** Both lists keep removed rows until the next merge. */
  #sorted: R[] = [];
  #unsorted: R[];
  /** Unsorted rows that reads have scanned since the last merge. */
  #scanned = 0;

  constructor(rows: Iterable<R>) {
    this.#unsorted = [...rows];
  }

  /** Number of rows, including removed ones. */
  get size(): number {
    return this.#sorted.length + this.#unsorted.length;
  }

  add(row: R): void {
    this.#unsorted.push(row);
  }

  rowsWith(prefix: string): R[] {
    this.#scanned += this.#unsorted.length;
    if (this.#scanned > MERGE_COST * this.size) this.#merge();
    const matches = (row: R | undefined): boolean => row?.entry.key.startsWith(prefix) === true;
    const rows = this.#unsorted.filter(matches);
    for (let i = this.#firstFrom(prefix); matches(this.#sorted[i]); i++)
      rows.push(this.#sorted[i]!);
    return rows.filter(isPresent);
  }

  /** Timsort takes about linear time for rows that are mostly in order. */
  #merge(): void {
    const rows = this.#sorted.concat(this.#unsorted).filter(isPresent);
    this.#sorted = rows.sort((a, b) => (a.entry.key < b.entry.key ? -1 : 1));
    this.#unsorted = [];
    this.#scanned = 0;
  }

  /** Position of the first sorted row whose key isn't less than this one. */
  #firstFrom(key: string): number {
    return partitionPoint(this.#sorted, ({ entry }) => entry.key < key);
  }
}

function isPresent({ change }: Row): boolean {
  return change > 0;
}

/** A merge takes about as long as this many scans of all rows. */
const MERGE_COST = 4;

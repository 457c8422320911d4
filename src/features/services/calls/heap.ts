/** The fields in which a heap keeps track of an item. It can be in one heap at a time. */
export interface HeapItem {
  rank: number;
  /** Breaks ties, in the order of arrival. */
  serial: number;
  index: number;
}

/** A binary min-heap that can remove any item. */
export class Heap<T extends HeapItem> {
  /** The first has the lowest rank. */
  readonly items: T[] = [];
  #serial = 0;

  add(item: T, rank: number): void {
    item.rank = rank;
    item.serial = this.#serial++;
    this.#place(item, this.items.push(item) - 1);
  }

  delete(item: T): boolean {
    if (this.items[item.index] !== item) return false;
    const last = this.items.pop()!;
    if (last !== item) this.#place(last, item.index);
    return true;
  }

  /** Returns the wanted item with the lowest rank. It visits only the items that rank lower. */
  find(isWanted: (item: T) => boolean, index = 0): T | undefined {
    const item = this.items[index];
    if (item === undefined || isWanted(item)) return item;
    const [left, right] = [this.find(isWanted, 2 * index + 1), this.find(isWanted, 2 * index + 2)];
    return left === undefined || (right !== undefined && isBefore(right, left)) ? right : left;
  }

  /** Moves the hole at `index` up or down to where the item belongs, and fills it. */
  #place(item: T, index: number): void {
    const { items } = this;
    for (let parent; index > 0 && isBefore(item, items[(parent = (index - 1) >> 1)]!);)
      index = this.#move(parent, index);
    for (let child; (child = 2 * index + 1) < items.length; index = this.#move(child, index)) {
      if (child + 1 < items.length && isBefore(items[child + 1]!, items[child]!)) child++;
      if (!isBefore(items[child]!, item)) break;
    }
    items[(item.index = index)] = item;
  }

  #move(from: number, to: number): number {
    const item = this.items[from]!;
    this.items[(item.index = to)] = item;
    return from;
  }
}

function isBefore(a: HeapItem, b: HeapItem): boolean {
  return a.rank < b.rank || (a.rank === b.rank && a.serial < b.serial);
}

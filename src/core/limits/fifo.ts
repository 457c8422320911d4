/** First-in, first-out queue on an array, which is compacted from time to time. */
export class Fifo<T> {
  #items: T[] = [];
  #headIndex = 0;

  get length(): number {
    return this.#items.length - this.#headIndex;
  }

  /** The item that `shift` returns next. */
  get head(): T | undefined {
    return this.#items[this.#headIndex];
  }

  /** The item at this distance from the head. */
  at(index: number): T | undefined {
    return this.#items[this.#headIndex + index];
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** Puts items before all others. */
  unshift(items: readonly T[]): void {
    const start = this.#headIndex - items.length;
    this.#headIndex = Math.max(0, start);
    if (start < 0) this.#items.splice(0, start + items.length, ...items);
    else for (const [i, item] of items.entries()) this.#items[start + i] = item;
  }

  shift(): T | undefined {
    if (this.#items.length <= 1) return this.#items.pop();
    const item = this.#items[this.#headIndex];
    this.#items[this.#headIndex++] = undefined as T; // Lets the item die young.
    const { length } = this;
    if (length === 0 || (this.#headIndex > 64 && this.#headIndex > length)) {
      this.#items = this.#items.slice(this.#headIndex);
      this.#headIndex = 0;
    }
    return item;
  }

  /** Removes and returns all items. */
  clear(): T[] {
    const rest = this.#items.slice(this.#headIndex);
    this.#items = [];
    this.#headIndex = 0;
    return rest;
  }
}

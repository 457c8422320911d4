/**
 * Map with at most `max` entries: a new key deletes the oldest entry if the map is full.
 *
 * As in any Map, setting a known key keeps its place.
 */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #max: number;

  constructor(max: number) {
    super();
    this.#max = max;
  }

  override set(key: K, value: V): this {
    super.set(key, value);
    if (this.size > this.#max) this.delete(this.keys().next().value!);
    return this;
  }

  /** The built-in methods insert without calling `set`, and so would ignore the limit. */
  override getOrInsertComputed(key: K, create: (key: K) => V): V {
    if (!this.has(key)) this.set(key, create(key));
    return this.get(key)!;
  }

  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }

  /** Sets a key, and makes it the newest one. */
  setNewest(key: K, value: V): this {
    this.delete(key);
    return this.set(key, value);
  }
}

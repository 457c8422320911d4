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

  /** Sets a key, and makes it the newest one. */
  setNewest(key: K, value: V): this {
    this.delete(key);
    return this.set(key, value);
  }
}

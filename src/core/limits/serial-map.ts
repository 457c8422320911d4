/**
 * A map for serial numbers, whose values mostly stay for a moment.
 *
 * A `Map` of V8 replaces its table when many keys come and go. Each old table refers to the next
 * one and to its values, so these outlive the quick collections of garbage.
 */
export class SerialMap<V> {
  size = 0;
  readonly #keys: number[] = [];
  readonly #values: (V | undefined)[] = [];
  /** Values whose slot a later key has taken. */
  readonly #displaced = new Map<number, V>();

  get(key: number): V | undefined {
    const slot = key % SLOTS;
    return this.#keys[slot] === key ? this.#values[slot] : this.#displaced.get(key);
  }

  /** The key must be new, whole and not negative. */
  add(key: number, value: V): void {
    const slot = key % SLOTS;
    const before = this.#values[slot];
    if (before !== undefined) this.#displaced.set(this.#keys[slot]!, before);
    this.#keys[slot] = key;
    this.#values[slot] = value;
    this.size++;
  }

  /** Removes and returns a value. */
  take(key: number): V | undefined {
    const value = this.get(key);
    if (value === undefined) return undefined;
    if (this.#keys[key % SLOTS] === key) this.#values[key % SLOTS] = undefined;
    else this.#displaced.delete(key);
    this.size--;
    return value;
  }

  /** In rising order. */
  keys(): number[] {
    const recent = this.#keys.filter((_, slot) => this.#values[slot] !== undefined);
    return [...this.#displaced.keys(), ...recent].sort((a, b) => a - b);
  }
}

const SLOTS = 1024;

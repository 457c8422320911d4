/** Map with a size limit. Evicts the least recently used entries. */
export class LruCache<V> {
  readonly #entries = new Map<string, { readonly value: V; readonly bytes: number }>();
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get(key: string): V | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  /** A value above the limit only deletes the previous value. */
  set(key: string, value: V): void {
    this.delete(key);
    const bytes = key.length + estimateBytes(value);
    if (bytes > this.#bytesMax) return;
    this.#entries.set(key, { value, bytes });
    this.#bytes += bytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#bytesMax) break;
      this.delete(oldest);
    }
  }

  delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
}

function estimateBytes(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return FIELD_BYTES + value.length;
  if (typeof value !== 'object' || value === null) return FIELD_BYTES;
  const parts: unknown[] = value instanceof Map ? [...value] : Object.values(value);
  return parts.reduce<number>((sum, part) => sum + estimateBytes(part), FIELD_BYTES);
}

/** A pointer and the header of an object in V8. */
const FIELD_BYTES = 32;

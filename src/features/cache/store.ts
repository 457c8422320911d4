/** The entries of one cache on this node. Those that were used least recently make room. */
import { LRUCache } from 'lru-cache/raw';
import { valueBytes } from './codec.ts';
import {
  TAGS_MAX,
  TTL_MS_MAX,
  VALUE_BYTES_MAX,
  type Copy,
  type Target,
  type Value,
} from './messages.ts';

export class Entry {
  readonly value: Value;
  /** Size of the value on the wire. */
  readonly bytes: number;
  readonly tags: readonly string[];
  /** The value was true at this time, or later. */
  beganMs: number;
  expiresMs: number;
  /** Number of times that it was looked up on this node. */
  uses = 0;
  /** For the API, which keeps the values of some entries decoded. */
  decoded: unknown;

  constructor(
    value: Value,
    tags: readonly string[],
    beganMs: number,
    expiresMs: number,
    bytes = valueBytes(value),
  ) {
    this.value = value;
    this.bytes = bytes;
    // A copy has no spare room, and whole numbers need no object of their own.
    this.tags = tags.length === 0 ? NO_TAGS : tags.slice();
    this.beganMs = Math.floor(beganMs);
    this.expiresMs = Math.floor(expiresMs);
  }

  static of({ ageMs, bytes, leftMs, tags, value }: Copy, sentMs: number): Entry {
    return new Entry(value, tags, sentMs - ageMs, sentMs + leftMs, bytes);
  }

  /** Returns undefined if the value or the tags don't fit a message. */
  copy(now: number): Copy | undefined {
    const { value, bytes, tags } = this;
    const ageMs = Math.min(2 * TTL_MS_MAX, Math.ceil(now - this.beganMs));
    const leftMs = Math.max(0, Math.floor(this.expiresMs - now));
    return bytes > VALUE_BYTES_MAX || tags.length > TAGS_MAX
      ? undefined
      : { value, bytes, tags, ageMs, leftMs };
  }
}

export class Store {
  /** Entries that were removed to make room. */
  evictions = 0;
  /** No entry expires later. */
  lastExpiryMs = -Infinity;
  readonly #entries: LRUCache<string, Entry>;
  readonly #keysByTag = new Map<string, Set<string>>();

  constructor(bytesMax: number) {
    this.#entries = new LRUCache({
      maxSize: bytesMax,
      sizeCalculation: (entry, key) => memoryOf(key, entry),
      dispose: ({ tags }, key, reason) => {
        if (reason === 'evict') this.evictions++;
        for (const tag of tags) {
          const keys = this.#keysByTag.get(tag);
          if (keys?.delete(key) === true && keys.size === 0) this.#keysByTag.delete(tag);
        }
      },
    });
  }

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#entries.calculatedSize;
  }

  /** Also returns an expired entry. */
  get(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry !== undefined) entry.uses++;
    return entry;
  }

  /** The entries that were used most recently, the latest first. */
  *recent(countMax: number): Generator<[key: string, entry: Entry]> {
    let count = 0;
    for (const pair of this.#entries.entries()) {
      if (count++ === countMax) return;
      yield pair;
    }
  }

  /** Replaces the entry of a key. One that is expired or exceeds the whole store is not kept. */
  set(key: string, entry: Entry, now: number): void {
    if (entry.expiresMs <= now) {
      this.#entries.delete(key);
      return;
    }
    if (!this.#entries.set(key, entry).has(key)) return;
    this.lastExpiryMs = Math.max(this.lastExpiryMs, entry.expiresMs);
    for (const tag of entry.tags)
      this.#keysByTag.set(tag, (this.#keysByTag.get(tag) ?? new Set<string>()).add(key));
  }

  /** The keys or the tags of all entries. */
  names(scope: 'key' | 'tag'): Iterable<string> {
    return scope === 'key' ? this.#entries.keys() : this.#keysByTag.keys();
  }

  /** Returns true if one of the removed entries had not expired. */
  remove({ name, scope }: Target, now: number): boolean {
    const keys =
      scope === 'key'
        ? [name]
        : scope === 'tag'
          ? this.#keysByTag.get(name)
          : [...this.#entries.keys()];
    let found = false;
    for (const key of keys ?? []) {
      found ||= (this.#entries.peek(key)?.expiresMs ?? now) > now;
      this.#entries.delete(key);
    }
    return found;
  }

  age(ms: number): void {
    this.lastExpiryMs -= ms;
    for (const entry of this.#entries.values()) {
      entry.beganMs -= ms;
      entry.expiresMs -= ms;
    }
  }

  /** Frees the entries that were used least recently, as far as they had expired by then. */
  removeExpired(beforeMs: number): void {
    const expired: string[] = [];
    for (const key of this.#entries.rkeys()) {
      if (this.#entries.peek(key)!.expiresMs > beforeMs) break;
      expired.push(key);
    }
    for (const key of expired) this.#entries.delete(key);
  }
}

export function isHit({ name, scope }: Target, key: string, tags: readonly string[]): boolean {
  return scope === 'all' || (scope === 'key' ? name === key : tags.includes(name));
}

/** Estimates the memory of an entry in V8, where text that is not ASCII may take 2 bytes a unit. */
export function memoryOf(key: string, { bytes, tags, value }: Entry): number {
  let sum = ENTRY_BYTES + 2 * key.length + (bytes === value.length ? bytes : 2 * value.length);
  for (const tag of tags) sum += TAG_BYTES + 2 * tag.length;
  return typeof value === 'string' ? sum : sum + BUFFER_BYTES;
}

const NO_TAGS: readonly string[] = [];
// Memory of the objects and table slots of each part, measured with Node.js 20.
const ENTRY_BYTES = 256;
const TAG_BYTES = 300;
const BUFFER_BYTES = 200;

/**
 * Large values by hash. Each is stored once, even if several entries refer to it.
 *
 * A value without references is deleted after a grace period, because other members may still fetch
 * it. It is deleted earlier if another value needs the room, or if nobody is fetching it and many
 * others have been replaced since.
 */
import { contentKey, type Content, type ContentReference } from '../entries/content.ts';
import { referenceOf, type Entry } from '../entries/entry.ts';
import { isInline, type HeldValue } from '../entries/value.ts';

interface StoredContent {
  readonly content: Content;
  references: number;
  fetchedMs: number;
}

export class ContentStore {
  readonly bytesMax: number;
  bytes = 0;
  referencedBytes = 0;
  readonly #contents = new Map<string, StoredContent>();
  /** Values without references, each with the time of its last use, oldest first. */
  readonly #unreferenced = new Map<string, number>();
  /** Those of them that have had references, and their size. */
  readonly #replaced = new Set<string>();
  #replacedBytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get(reference: ContentReference): Content | undefined {
    return this.#contents.get(contentKey(reference))?.content;
  }

  /** The large value of an entry. */
  contentOf(entry: Entry): Content | undefined {
    const reference = referenceOf(entry);
    return reference && this.get(reference);
  }

  /** The value of an entry with its bytes. Undefined for a tombstone. */
  valueOf(entry: Entry | undefined): HeldValue | undefined {
    const value = entry?.value;
    if (value === undefined || isInline(value)) return value;
    const content = this.get(value);
    return content && { kind: value.kind, length: value.length, hash: value.hash, content };
  }

  /** Like `get`, but a value that a member is fetching is deleted last. */
  use(reference: ContentReference, now: number): Content | undefined {
    const key = contentKey(reference);
    if (this.#unreferenced.delete(key)) this.#unreferenced.set(key, now);
    const stored = this.#contents.get(key);
    if (stored !== undefined) stored.fetchedMs = now;
    return stored?.content;
  }

  isReferenced(reference: ContentReference): boolean {
    return (this.#contents.get(contentKey(reference))?.references ?? 0) > 0;
  }

  /** True if an entry may refer to this value, given `extraBytes` beyond the limit. */
  fits(reference: ContentReference, extraBytes = 0): boolean {
    const excess = this.referencedBytes + reference.length - this.bytesMax;
    return excess <= extraBytes || this.isReferenced(reference);
  }

  /** Size of the values that have no references but these. */
  bytesOnlyOf(references: readonly ContentReference[]): number {
    let bytes = 0;
    for (const [key, same] of Map.groupBy(references, contentKey)) {
      if (this.#contents.get(key)!.references <= same.length) bytes += same[0]!.length;
    }
    return bytes;
  }

  /** Stores a value, whatever the limit is. Call `trim` once its entry is stored or rejected. */
  put(content: Content, now: number): void {
    const key = contentKey(content.reference);
    if (this.#contents.has(key)) return;
    this.#contents.set(key, { content, references: 0, fetchedMs: -Infinity });
    this.#unreferenced.set(key, now);
    this.bytes += content.reference.length;
  }

  /** The value must be stored. */
  addReference(reference: ContentReference): void {
    const key = contentKey(reference);
    if (this.#contents.get(key)!.references++ > 0) return;
    this.#unreferenced.delete(key);
    if (this.#replaced.delete(key)) this.#replacedBytes -= reference.length;
    this.referencedBytes += reference.length;
  }

  removeReference(reference: ContentReference, now: number): void {
    const key = contentKey(reference);
    if (--this.#contents.get(key)!.references > 0) return;
    this.#unreferenced.set(key, now);
    this.referencedBytes -= reference.length;
    if (this.#replacedBytes > REPLACED_BYTES_MAX) this.#trimReplaced(now);
    this.#replaced.add(key);
    this.#replacedBytes += reference.length;
  }

  /** Deletes values without references until the rest is within the limit. */
  trim(): void {
    if (this.bytes <= this.bytesMax) return;
    const keptMax = Math.max(MANY_VALUES, this.#unreferenced.size - DELETED_AT_ONCE);
    for (const key of this.#unreferenced.keys()) {
      if (this.bytes <= this.bytesMax && this.#unreferenced.size <= keptMax) return;
      this.#delete(key);
    }
  }

  deleteExpired(now: number): void {
    for (const [key, usedMs] of this.#unreferenced) {
      if (now - usedMs < UNREFERENCED_MS) return;
      this.#delete(key);
    }
  }

  /** Frees half of the room at once, so that many small values share one slow search. */
  #trimReplaced(now: number): void {
    for (const key of this.#replaced) {
      if (this.#replacedBytes <= REPLACED_BYTES_MAX / 2) return;
      if (now - this.#contents.get(key)!.fetchedMs >= FETCHING_MS) this.#delete(key);
    }
  }

  #delete(key: string): void {
    const { length } = this.#contents.get(key)!.content.reference;
    this.#unreferenced.delete(key);
    if (this.#replaced.delete(key)) this.#replacedBytes -= length;
    this.bytes -= length;
    this.#contents.delete(key);
  }
}

/** Time for which a member keeps a value that no entry refers to. */
export const UNREFERENCED_MS = 60_000;
/** Beside the last replaced value. One busy key would otherwise fill the whole store. */
const REPLACED_BYTES_MAX = 8 * 2 ** 20;
/** Longer than a slow member takes to ask for its next chunks. */
const FETCHING_MS = 5000;
/** From this size on, a `Map` is slow to find its first key behind the deleted ones. */
const MANY_VALUES = 8192;
/** Above `MANY_VALUES`, this many values are deleted together, and share one slow search. */
const DELETED_AT_ONCE = 256;

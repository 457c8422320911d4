/**
 * Large values by hash. Each is stored once, even if several entries refer to it.
 *
 * A value without references is deleted after a grace period, because an entry with a reference may
 * be on its way, and other members may still fetch the value. It is deleted earlier if another
 * value needs the room.
 */
import type { Peer } from '../../../core/index.ts';
import { contentKey, type Content, type ContentReference } from '../entries/content.ts';

export class ContentStore {
  readonly #bytesMax: number;
  readonly #graceMs: number;
  /** Values that are stored or referenced. */
  readonly #contents = new Map<string, StoredContent>();
  /** Stored values without references, and the times since which they have none. */
  readonly #unreferenced = new Map<string, number>();
  #bytes = 0;
  /** Size of the referenced values, also of the missing ones. */
  referencedBytes = 0;

  constructor(bytesMax: number, graceMs: number) {
    this.#bytesMax = bytesMax;
    this.#graceMs = graceMs;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  /** Adds a reference to a value, which may be missing. */
  addReference(reference: ContentReference): void {
    const key = contentKey(reference);
    const stored = this.#contents.get(key);
    this.#unreferenced.delete(key);
    if (!stored?.references) this.referencedBytes += reference.length;
    if (stored !== undefined) stored.references++;
    else
      this.#contents.set(key, { reference, references: 1, content: undefined, holders: undefined });
  }

  removeReference(reference: ContentReference, now: number): void {
    const key = contentKey(reference);
    const stored = this.#contents.get(key);
    if (stored === undefined || stored.references === 0 || --stored.references > 0) return;
    this.referencedBytes -= reference.length;
    if (stored.content === undefined) this.#contents.delete(key);
    else this.#unreferenced.set(key, now);
  }

  /** Notes that another member has a value. */
  addHolder(reference: ContentReference, peer: Peer): void {
    const stored = this.#contents.get(contentKey(reference));
    if (stored === undefined) return;
    const { holders } = stored;
    if (holders === undefined) stored.holders = [peer];
    else if (holders.length < HOLDERS_MAX && !holders.includes(peer)) holders.push(peer);
  }

  /** Call if a member has left or cannot be reached. */
  removeHolder(peer: Peer): void {
    for (const { holders } of this.#contents.values()) {
      if (holders?.includes(peer)) holders.splice(holders.indexOf(peer), 1);
    }
  }

  removeAllHolders(): void {
    for (const stored of this.#contents.values()) stored.holders = undefined;
  }

  /** References to the stored values that no other member is known to have. */
  *unshared(): Generator<ContentReference> {
    for (const { content, holders, reference, references } of this.#contents.values()) {
      if (references > 0 && content !== undefined && !holders?.length) yield reference;
    }
  }

  isReferenced(reference: ContentReference): boolean {
    return (this.#contents.get(contentKey(reference))?.references ?? 0) > 0;
  }

  has(reference: ContentReference): boolean {
    return this.get(reference) !== undefined;
  }

  get(reference: ContentReference): Content | undefined {
    return this.#contents.get(contentKey(reference))?.content;
  }

  /** True if there is room for `bytes` and `reserved` others without the unreferenced values. */
  fits(bytes: number, reserved = 0): boolean {
    let excess = this.#bytes + reserved + bytes - this.#bytesMax;
    if (excess <= 0) return true;
    for (const key of this.#unreferenced.keys()) {
      if (excess <= 0) break; // Keys that change often leave thousands of such values.
      excess -= this.#contents.get(key)!.reference.length;
    }
    return excess <= 0;
  }

  /** Size of the stored values that have no references but these. */
  bytesOnlyOf(references: readonly ContentReference[]): number {
    let bytes = 0;
    for (const [key, same] of Map.groupBy(references, contentKey)) {
      const stored = this.#contents.get(key);
      if (stored?.content && stored.references <= same.length) bytes += stored.reference.length;
    }
    return bytes;
  }

  /** Deletes unreferenced values until there is room. Returns false if there is not enough. */
  makeRoom(bytes: number, reserved: number): boolean {
    if (this.#bytes + reserved + bytes <= this.#bytesMax) return true;
    if (!this.fits(bytes, reserved)) return false;
    const keptMax = Math.max(MANY_VALUES, this.#unreferenced.size - DELETED_AT_ONCE);
    for (const key of this.#unreferenced.keys()) {
      const hasRoom = this.#bytes + reserved + bytes <= this.#bytesMax;
      if (hasRoom && this.#unreferenced.size <= keptMax) break;
      this.#delete(key);
    }
    return true;
  }

  /** Returns false if there is no room. The value may exceed the limit by `extraBytes`. */
  put(content: Content, now: number, extraBytes = 0): boolean {
    const { reference } = content;
    const key = contentKey(reference);
    const stored = this.#contents.get(key);
    if (stored?.content !== undefined) return true;
    if (!this.makeRoom(reference.length, -extraBytes)) return false;
    this.#bytes += reference.length;
    if (stored !== undefined) stored.content = content;
    else {
      this.#contents.set(key, { reference, references: 0, content, holders: undefined });
      this.#unreferenced.set(key, now);
    }
    return true;
  }

  deleteExpired(now: number): void {
    for (const [key, sinceMs] of this.#unreferenced) {
      if (now - sinceMs >= this.#graceMs) this.#delete(key);
    }
  }

  #delete(key: string): void {
    this.#unreferenced.delete(key);
    this.#bytes -= this.#contents.get(key)!.reference.length;
    this.#contents.delete(key);
  }
}

interface StoredContent {
  readonly reference: ContentReference;
  references: number;
  /** Undefined if the value is missing. */
  content: Content | undefined;
  /** Other members that have the value, undefined if none is known. */
  holders: Peer[] | undefined;
}

/** From this size on, a `Map` is slow to find its first key behind the deleted ones. */
const MANY_VALUES = 8192;
/** Above `MANY_VALUES`, this many values are deleted together, and share one slow search. */
const DELETED_AT_ONCE = 256;
/** Members remembered as holders of a value. One is enough, but it may leave. */
const HOLDERS_MAX = 4;

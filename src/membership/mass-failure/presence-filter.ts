/**
 * A Bloom filter of the members that have shown a sign of life. Unlike a bitmap, it needs no member
 * list on which all agree. Its only error is to show a lost member as present.
 */
import { crc32, mix32 } from '../../core/index.ts';
import { filterBytes, layoutOf, SIZE_MAX } from '../wire/census-codec.ts';

export class PresenceFilter {
  /** Never changed in place, because messages share them. Each member is in one page. */
  readonly pages: Uint8Array[];
  /** Number of changes so far. */
  version = 0;
  /** Computed on demand, by page. */
  readonly #checksums: (number | undefined)[] = [];

  constructor(size: number) {
    const { pageBytes, pageCount } = layoutOf(size);
    this.pages = Array.from({ length: pageCount }, () => new Uint8Array(pageBytes));
  }

  get checksums(): number[] {
    return this.pages.map((page, index) => (this.#checksums[index] ??= crc32(page)));
  }

  has(hash: number): boolean {
    const page = this.pages[hash % this.pages.length]!;
    for (let i = 0; i < HASHES; i++) {
      const bit = bitOf(hash, i, page);
      if ((page[bit >> 3]! & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }

  add(hash: number): void {
    if (this.has(hash)) return;
    const index = hash % this.pages.length;
    const page = this.pages[index]!.slice();
    for (let i = 0; i < HASHES; i++) {
      const bit = bitOf(hash, i, page);
      page[bit >> 3]! |= 1 << (bit & 7);
    }
    this.#replace(index, page);
  }

  merge(index: number, theirs: Uint8Array): void {
    const own = this.pages[index]!;
    let [gained, lacking] = [0, 0];
    for (let i = 0; i < own.length; i++) {
      gained |= theirs[i]! & ~own[i]!;
      lacking |= own[i]! & ~theirs[i]!;
    }
    if (gained !== 0)
      this.#replace(index, lacking === 0 ? theirs : own.map((byte, i) => byte | theirs[i]!));
  }

  #replace(index: number, page: Uint8Array): void {
    this.pages[index] = page;
    this.#checksums[index] = undefined;
    this.version++;
  }
}

export function sizeFor(members: number): number {
  let size = 0;
  while (size < SIZE_MAX && filterBytes(size) < members * MEMBER_BYTES) size++;
  return size;
}

function bitOf(hash: number, i: number, page: Uint8Array): number {
  return mix32(hash + Math.imul(i, 0x9e3779b1)) % (8 * page.length);
}

/** With a tenth of the members lost, one in 5,000 of them looks present. With half, one in 10⁶. */
const MEMBER_BYTES = 2;
/** The best number for that size: 16 bits × ln 2. */
const HASHES = 11;

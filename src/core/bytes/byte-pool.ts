/**
 * Cuts small arrays from larger ones, because V8 is slow to allocate an array of over 64 bytes.
 *
 * An array keeps its whole slab in memory. So one pool serves arrays that are dropped in order.
 */
export class BytePool {
  #slab = new ArrayBuffer(0);
  #used: number;
  readonly #slabBytes: number;

  constructor(slabBytes = SLAB_BYTES) {
    this.#slabBytes = slabBytes;
    this.#used = slabBytes + 1;
  }

  take(length: number): Uint8Array {
    if (!this.#makeRoom(length)) return new Uint8Array(length);
    return this.#cut(length);
  }

  /** Returns a text in UTF-8. */
  encode(text: string): Uint8Array {
    // Most texts have one byte for each character.
    if (!this.#makeRoom(text.length)) return encoder.encode(text);
    const { read, written } = encoder.encodeInto(text, new Uint8Array(this.#slab, this.#used));
    if (read === text.length) return this.#cut(written);
    this.#used = this.#slabBytes; // The next text would probably not fit either.
    return encoder.encode(text);
  }

  #cut(length: number): Uint8Array {
    const bytes = new Uint8Array(this.#slab, this.#used, length); // Faster than `subarray`.
    this.#used += length;
    return bytes;
  }

  /** Returns false if the array is too large for a slab. */
  #makeRoom(length: number): boolean {
    if (length > Math.min(this.#slabBytes / 2, CUT_BYTES_MAX)) return false;
    if (this.#used + length > this.#slabBytes) {
      this.#slab = new ArrayBuffer(this.#slabBytes);
      this.#used = 0;
    }
    return true;
  }
}

declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, into: Uint8Array): { readonly read: number; readonly written: number };
};
const encoder = new TextEncoder();

/** The size of the pool of `Buffer` in Node.js. */
const SLAB_BYTES = 8192;
/** For a larger array, filling its part of a slab with zeros costs more than an allocation. */
const CUT_BYTES_MAX = 4096;

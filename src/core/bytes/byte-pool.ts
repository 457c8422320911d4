/**
 * Cuts small arrays from larger ones, because V8 is slow to allocate an array of over 64 bytes.
 *
 * An array keeps its whole slab in memory. So one pool serves arrays that are dropped in order.
 */
export class BytePool {
  #slab = new ArrayBuffer(0);
  #used = SLAB_BYTES + 1;

  take(length: number): Uint8Array {
    if (!this.#makeRoom(length)) return new Uint8Array(length);
    return this.#cut(length);
  }

  /** Returns a text in UTF-8. */
  encode(text: string): Uint8Array {
    if (!this.#makeRoom(text.length * UNIT_BYTES_MAX)) return encoder.encode(text);
    return this.#cut(encoder.encodeInto(text, new Uint8Array(this.#slab, this.#used)).written);
  }

  #cut(length: number): Uint8Array {
    const bytes = new Uint8Array(this.#slab, this.#used, length); // Faster than `subarray`.
    this.#used += length;
    return bytes;
  }

  /** Returns false if the array is too large for a slab. */
  #makeRoom(length: number): boolean {
    if (length > SLAB_BYTES / 2) return false;
    if (this.#used + length > SLAB_BYTES) {
      this.#slab = new ArrayBuffer(SLAB_BYTES);
      this.#used = 0;
    }
    return true;
  }
}

declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, into: Uint8Array): { readonly written: number };
};
const encoder = new TextEncoder();

/** The size of the pool of `Buffer` in Node.js. */
const SLAB_BYTES = 8192;
const UNIT_BYTES_MAX = 3;

/**
 * Cuts small arrays from larger ones, because V8 is slow to allocate an array of over 64 bytes.
 *
 * An array keeps its whole slab in memory. So one pool serves arrays that are dropped in order.
 */
export class BytePool {
  #slab = new Uint8Array(0);
  #used = 0;

  take(length: number): Uint8Array {
    if (!this.#makeRoom(length)) return new Uint8Array(length);
    return this.#slab.subarray(this.#used, (this.#used += length));
  }

  /** Returns a text in UTF-8. */
  encode(text: string): Uint8Array {
    if (!this.#makeRoom(text.length * UNIT_BYTES_MAX)) return encoder.encode(text);
    const { written } = encoder.encodeInto(text, this.#slab.subarray(this.#used));
    return this.#slab.subarray(this.#used, (this.#used += written));
  }

  /** Returns false if the array is too large for a slab. */
  #makeRoom(length: number): boolean {
    if (length > SLAB_BYTES / 2) return false;
    if (this.#used + length > this.#slab.length) {
      this.#slab = new Uint8Array(SLAB_BYTES);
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

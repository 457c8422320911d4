import { assert } from '../errors.ts';
import type { Writer } from './bytes.ts';

/** Replaces a lone surrogate, as in the Encoding standard. */
const REPLACEMENT = 0xfffd;

/** Enough for a packet. */
const INITIAL_BYTES = 1536;

/** From this length on, a call of `TextEncoder` or `TextDecoder` costs less than a loop. */
export const LONG_TEXT_BYTES = 32;

// All supported platforms have it, although it is not part of the JavaScript language.
declare const TextEncoder: new () => {
  encodeInto(text: string, into: Uint8Array): { readonly read: number };
};
const encoder = new TextEncoder();

const scratch = new DataView(new ArrayBuffer(8));

/** Growing byte buffer, big-endian. A value that does not fit its field throws. */
export class ByteWriter implements Writer {
  #data: Uint8Array;
  #length = 0;

  constructor(initialBytes = INITIAL_BYTES) {
    this.#data = new Uint8Array(initialBytes);
  }

  /** Number of bytes since the last `clear`. */
  get length(): number {
    return this.#length;
  }

  /** Starts again in the same memory, which earlier results of `view` refer to. */
  clear(): void {
    this.#length = 0;
  }

  /** Returns the written bytes without a copy. They are valid until the next write. */
  view(): Uint8Array {
    return this.#data.subarray(0, this.#length);
  }

  copy(): Uint8Array {
    return this.#data.slice(0, this.#length);
  }

  /** Overwrites four written bytes, for a length that is known later. */
  setU32(offset: number, value: number): void {
    assert(offset + 4 <= this.#length, 'setU32 beyond the written bytes');
    this.#put32(offset, value);
  }

  u8(value: number): void {
    assert(value >>> 8 === 0, 'u8 out of range');
    this.#byte(value);
  }

  u16(value: number): void {
    assert(value >>> 16 === 0, 'u16 out of range');
    const at = this.#take(2);
    this.#data[at] = value >>> 8;
    this.#data[at + 1] = value;
  }

  u32(value: number): void {
    assert(value >>> 0 === value, 'u32 out of range');
    this.#put32(this.#take(4), value);
  }

  u48(value: number): void {
    assert(value >= 0 && value < 2 ** 48 && Number.isInteger(value), 'u48 out of range');
    this.u16(Math.floor(value / 2 ** 32));
    this.u32(value >>> 0);
  }

  f64(value: number): void {
    scratch.setFloat64(0, value);
    const at = this.#take(8);
    for (let i = 0; i < 8; i++) this.#data[at + i] = scratch.getUint8(i);
  }

  varint(value: number): void {
    assert(value >= 0 && Number.isSafeInteger(value), 'varint out of range');
    let rest = value;
    while (rest >= 0x80) {
      this.#byte((rest & 0x7f) | 0x80);
      rest = Math.floor(rest / 0x80);
    }
    this.#byte(rest);
  }

  bytes(value: Uint8Array): void {
    const at = this.#take(value.length);
    this.#data.set(value, at);
  }

  text(value: string): void {
    if (value.length < LONG_TEXT_BYTES && this.#shortAscii(value)) return;
    const start = this.#length;
    if (this.#encode(value, value.length)) return; // ASCII.
    this.#length = start;
    this.#encode(value, textBytes(value));
  }

  /** Writes nothing and returns false unless the text is ASCII. */
  #shortAscii(value: string): boolean {
    const at = this.#take(1 + value.length);
    const data = this.#data;
    data[at] = value.length;
    let bits = 0;
    for (let i = 0; i < value.length; i++) bits |= data[at + 1 + i] = value.charCodeAt(i);
    if (bits >= 0x80) this.#length = at;
    return bits < 0x80;
  }

  /** Writes a text of this length, or returns false if it is longer. */
  #encode(value: string, bytes: number): boolean {
    this.varint(bytes);
    const at = this.#take(bytes);
    return encoder.encodeInto(value, this.#data.subarray(at, at + bytes)).read === value.length;
  }

  #byte(value: number): void {
    const at = this.#take(1); // May replace `#data`, so it comes first.
    this.#data[at] = value;
  }

  #put32(at: number, value: number): void {
    const data = this.#data;
    data[at] = value >>> 24;
    data[at + 1] = value >>> 16;
    data[at + 2] = value >>> 8;
    data[at + 3] = value;
  }

  #take(count: number): number {
    const at = this.#length;
    const end = at + count;
    if (end > this.#data.length) {
      const grown = new Uint8Array(Math.max(end, 2 * this.#data.length));
      grown.set(this.#data.subarray(0, at));
      this.#data = grown;
    }
    this.#length = end;
    return at;
  }
}

/** Returns the length of a text in UTF-8. */
export function textBytes(value: string): number {
  let count = value.length;
  for (let i = 0; i < value.length; i++) {
    const unit = value.charCodeAt(i);
    if (unit < 0x80) continue;
    if (unit < 0x800) {
      count += 1;
    } else {
      count += 2; // Three bytes for a unit, or four for the two units of a surrogate pair.
      if (pointAt(value, i) > 0xffff) i++;
    }
  }
  return count;
}

function pointAt(text: string, index: number): number {
  const point = text.codePointAt(index) ?? REPLACEMENT;
  return point >= 0xd800 && point <= 0xdfff ? REPLACEMENT : point;
}

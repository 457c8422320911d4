/**
 * Frames of Cassandra's messaging version 12. The side that opens a connection selects the framing.
 *
 * | bytes | field                                                                        |
 * | ----- | ---------------------------------------------------------------------------- |
 * | 3, 5  | 17 bits length; LZ4: 17 bits length of the content; 1 bit self-contained     |
 * | 3     | CRC-24 of the first field                                                    |
 * | …     | payload                                                                      |
 * | 4     | CRC-32 of the payload, unless unprotected                                    |
 *
 * Numbers are little-endian. A frame that is not self-contained has a part of one large message.
 */
import { crc32 } from 'node:zlib';

export const Framing = { Unprotected: 0, Lz4: 1, Crc: 2 } as const;
export type Framing = (typeof Framing)[keyof typeof Framing];

export interface InternodeFrame {
  /** True for one or more whole messages, false for a part of one. */
  readonly isSelfContained: boolean;
  readonly payload: Uint8Array;
}

/** Encodes a frame with {@link Framing.Crc}. */
export function encodeFrame({ isSelfContained, payload }: InternodeFrame): Uint8Array {
  const frame = Buffer.alloc(HEADER_BYTES + payload.length + CHECKSUM_BYTES);
  frame.writeUIntLE(payload.length + (isSelfContained ? LENGTH_LIMIT : 0), 0, 3);
  frame.writeUIntLE(crc24(frame.subarray(0, 3)), 3, 3);
  frame.set(payload, HEADER_BYTES);
  frame.writeUInt32LE(checksum(payload), HEADER_BYTES + payload.length);
  return frame;
}

/** Splits a stream into frames. */
export class InternodeDecoder {
  readonly #framing: Framing;
  #data: Buffer = Buffer.alloc(0);
  #isBroken = false;

  constructor(framing: Framing) {
    this.#framing = framing;
  }

  /** True after an invalid frame. No further one can be read. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  push(chunk: Uint8Array): void {
    if (!this.#isBroken) this.#data = Buffer.concat([this.#data, chunk]);
  }

  /** Returns undefined if the next frame is incomplete or invalid. */
  next(): InternodeFrame | undefined {
    const lengthBytes = this.#framing === Framing.Lz4 ? 5 : 3;
    const start = lengthBytes + 3;
    if (this.#data.length < start) return undefined;
    const header = this.#data.readUIntLE(0, lengthBytes);
    if (crc24(this.#data.subarray(0, lengthBytes)) !== this.#data.readUIntLE(lengthBytes, 3)) {
      return this.#fail();
    }
    const end = start + (header % LENGTH_LIMIT);
    const trailerBytes = this.#framing === Framing.Unprotected ? 0 : CHECKSUM_BYTES;
    if (this.#data.length < end + trailerBytes) return undefined;
    const stored = this.#data.subarray(start, end);
    if (trailerBytes > 0 && checksum(stored) !== this.#data.readUInt32LE(end)) return this.#fail();
    this.#data = this.#data.subarray(end + trailerBytes);
    return this.#unpack(stored, Math.floor(header / LENGTH_LIMIT));
  }

  /** @param flags bits of the header after the length */
  #unpack(stored: Uint8Array, flags: number): InternodeFrame | undefined {
    if (this.#framing !== Framing.Lz4) return { isSelfContained: flags % 2 === 1, payload: stored };
    const isSelfContained = Math.floor(flags / LENGTH_LIMIT) % 2 === 1;
    const length = flags % LENGTH_LIMIT;
    // The sender does not compress if that would save nothing.
    const payload = length === 0 ? stored : decompressLz4(stored, length);
    return payload === undefined ? this.#fail() : { isSelfContained, payload };
  }

  #fail(): undefined {
    this.#isBroken = true;
    this.#data = Buffer.alloc(0);
  }
}

const HEADER_BYTES = 6;
const CHECKSUM_BYTES = 4;
/** Lengths have 17 bits. The next bit says that a frame is self-contained. */
const LENGTH_LIMIT = 2 ** 17;

/** CRC-32 of the data after four fixed bytes. */
export function checksum(data: Uint8Array): number {
  return crc32(data, CHECKSUM_START);
}

const CHECKSUM_START = crc32(Uint8Array.of(0xfa, 0x2d, 0x55, 0xca));

function crc24(data: Uint8Array): number {
  let value = 0x875060;
  for (const byte of data) {
    value ^= byte << 16;
    for (let bit = 0; bit < 8; bit++) {
      value <<= 1;
      if (value & 0x1000000) value ^= 0x1974f0b;
    }
  }
  return value;
}

/**
 * Decompresses a block of LZ4 to exactly `length` bytes. Returns undefined if it is not valid.
 *
 * A block is a sequence of literals and of copies from the last 64 kB of the output.
 */
export function decompressLz4(input: Uint8Array, length: number): Uint8Array | undefined {
  const output = new Uint8Array(length);
  let from = 0;
  let to = 0;
  /** A length of 15 continues in the next bytes, until one is not 255. */
  const fullLength = (short: number): number => {
    let total = short;
    if (short < 15) return total;
    let byte: number;
    do total += byte = input[from++] ?? 0;
    while (byte === 255);
    return total;
  };
  while (from < input.length) {
    const token = input[from++]!;
    const literals = fullLength(token >> 4);
    if (literals > input.length - from || literals > length - to) return undefined;
    output.set(input.subarray(from, from + literals), to);
    from += literals;
    to += literals;
    if (from === input.length) break; // The last sequence has no copy.
    const offset = input[from]! + 0x100 * (input[from + 1] ?? 0);
    from += 2;
    const copied = fullLength(token & 15) + COPY_BYTES_MIN;
    if (offset === 0 || offset > to || copied > length - to) return undefined;
    // Byte by byte, because a copy may overlap itself.
    for (const end = to + copied; to < end; to++) output[to] = output[to - offset]!;
  }
  return to === length ? output : undefined;
}

const COPY_BYTES_MIN = 4;

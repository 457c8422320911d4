/** Encodes values into a buffer that grows as needed. Numbers are big-endian. */
export interface Writer {
  u8(value: number): void;
  u16(value: number): void;
  u32(value: number): void;
  /** Unsigned integer below 2^48. */
  u48(value: number): void;
  f64(value: number): void;
  /** Unsigned integer up to 2^53 − 1, 7 bits per byte, least significant first. */
  varint(value: number): void;
  /** Raw bytes, with no length prefix. */
  bytes(value: Uint8Array): void;
  /** UTF-8 with a varint length prefix. */
  text(value: string): void;
}

/**
 * Decodes values from a buffer. It never throws: a read past the end, an overlong varint or bad
 * UTF-8 returns 0 or '', and {@link ok} stays false from then on. No method allocates more than the
 * input's size, whatever a length prefix claims.
 */
export interface Reader {
  readonly ok: boolean;
  /** Bytes not read yet. */
  readonly left: number;
  u8(): number;
  u16(): number;
  u32(): number;
  u48(): number;
  f64(): number;
  varint(): number;
  /** View of the next `length` bytes, not a copy. */
  bytes(length: number): Uint8Array;
  /** UTF-8 with a varint length prefix, at most `bytesMax` bytes. */
  text(bytesMax: number): string;
  /** Marks the input as malformed. */
  fail(): void;
}

/** Number of bytes that `varint` writes. */
export function varintBytes(value: number): number {
  let count = 1;
  for (let limit = 0x80; value >= limit; limit *= 0x80) count++;
  return count;
}

export function equalBytes(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || a.length !== b?.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

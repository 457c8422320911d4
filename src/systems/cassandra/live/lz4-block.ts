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

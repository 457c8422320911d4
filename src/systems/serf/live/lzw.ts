/** LZW with codes of 9 to 12 bits, least significant bit first, as memberlist compresses. */
const CLEAR = 256;
const END = 257;
const WIDTH_MIN = 9;
const WIDTH_MAX = 12;

/** Returns undefined if the data is invalid, or longer than `bytesMax` when expanded. */
export function expandLzw(data: Uint8Array, bytesMax: number): Uint8Array | undefined {
  // A code above END stands for bytes that are already in the output.
  const starts = new Int32Array(1 << WIDTH_MAX);
  const lengths = new Int32Array(1 << WIDTH_MAX);
  let output = new Uint8Array(Math.min(bytesMax, 4 * data.length));
  let length = 0;
  let last = END;
  let width = WIDTH_MIN;
  /** Output of the code before, or −1 if the next code defines none. */
  let beforeStart = -1;
  let bits = 0;
  let bitCount = 0;
  let at = 0;
  for (;;) {
    for (; bitCount < width; bitCount += 8) {
      if (at === data.length) return undefined;
      bits |= data[at++]! << bitCount;
    }
    const code = bits & ((1 << width) - 1);
    bits >>>= width;
    bitCount -= width;
    if (code === END) return output.subarray(0, length);
    if (code === CLEAR) {
      last = END;
      width = WIDTH_MIN;
      beforeStart = -1;
      continue;
    }
    if (code > last) return undefined;
    // The new code stands for the output before, and the first byte of this one.
    if (beforeStart >= 0) {
      starts[last] = beforeStart;
      lengths[last] = length - beforeStart + 1;
    }
    const isLiteral = code < CLEAR;
    const size = isLiteral ? 1 : lengths[code]!;
    if (length + size > bytesMax) return undefined;
    if (length + size > output.length) {
      const grown = new Uint8Array(Math.min(bytesMax, 2 * (length + size)));
      grown.set(output);
      output = grown;
    }
    beforeStart = length;
    if (isLiteral) output[length++] = code;
    // Byte by byte, because the copy can overlap with its source.
    else for (let from = starts[code]!, i = 0; i < size; i++) output[length++] = output[from++]!;
    last++;
    if (last < 1 << width) continue;
    if (width < WIDTH_MAX) width++;
    else {
      beforeStart = -1;
      last--;
    }
  }
}

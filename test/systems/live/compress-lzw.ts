/** Compresses as memberlist does, for tests of the decoder. */
export function compressLzw(data: Uint8Array): Uint8Array {
  const output: number[] = [];
  let bits = 0;
  let bitCount = 0;
  let width = 9;
  const write = (code: number): void => {
    bits |= code << bitCount;
    for (bitCount += width; bitCount >= 8; bitCount -= 8) {
      output.push(bits & 255);
      bits >>>= 8;
    }
  };
  let codes = new Map<string, number>();
  let last = 257;
  let text = '';
  write(256);
  const codeOf = (part: string): number =>
    part.length === 1 ? part.charCodeAt(0) : codes.get(part)!;
  for (const byte of data) {
    const longer = text + String.fromCharCode(byte);
    if (longer.length === 1 || codes.has(longer)) {
      text = longer;
      continue;
    }
    write(codeOf(text));
    last++;
    if (last === 1 << width) width++;
    if (last === 4095) {
      write(256);
      codes = new Map();
      last = 257;
      width = 9;
    } else codes.set(longer, last);
    text = String.fromCharCode(byte);
  }
  if (text !== '') {
    write(codeOf(text));
    if (last + 1 === 1 << width && width < 12) width++;
  }
  write(257);
  if (bitCount > 0) output.push(bits & 255);
  return Uint8Array.from(output);
}

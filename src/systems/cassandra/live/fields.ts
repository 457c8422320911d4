/** Fields of Cassandra's messages that differ from those of hearsay: vint, text, address. */
import { type Address, type Reader, type Writer, ByteReader } from '../../../core/index.ts';
import { parseRawAddress, rawAddress } from '../../observe/raw-address.ts';

/**
 * Reads an unsigned vint: the number of leading ones in the first byte is the number of further
 * bytes.
 */
export function readVint(from: Reader): number {
  const first = from.u8();
  const more = Math.min(8, Math.clz32((~first & 0xff) << 24));
  let value = first & (0xff >> more);
  for (let i = 0; i < more; i++) value = value * 0x100 + from.u8();
  if (Number.isSafeInteger(value)) return value;
  from.fail();
  return 0;
}

/** @param value less than 2^28 */
export function writeVint(to: Writer, value: number): void {
  const more = value < 0x80 ? 0 : value < 0x4000 ? 1 : value < 0x200000 ? 2 : 3;
  const lengthBits = (0xff00 >> more) & 0xff;
  to.u8(lengthBits | (value >>> (8 * more)));
  for (let i = more - 1; i >= 0; i--) to.u8((value >>> (8 * i)) & 0xff);
}

/** Reads text in Java's modified UTF-8: each UTF-16 unit has its own one to three bytes. */
export function readJavaText(from: Reader): string {
  const data = new ByteReader(from.bytes(from.u16()));
  let text = '';
  while (data.left > 0 && data.ok) {
    const first = data.u8();
    if (first < 0x80) text += String.fromCharCode(first);
    else if (first >> 5 === 0b110) text += String.fromCharCode(((first & 0x1f) << 6) | rest(data));
    else if (first >> 4 === 0b1110) {
      text += String.fromCharCode(((first & 0xf) << 12) | (rest(data) << 6) | rest(data));
    } else data.fail();
  }
  if (data.ok && !LONE_SURROGATE.test(text)) return text;
  from.fail();
  return '';
}

function rest(data: Reader): number {
  const byte = data.u8();
  if (byte >> 6 !== 0b10) data.fail();
  return byte & 0x3f;
}

const LONE_SURROGATE = /\p{Surrogate}/u;

export function writeJavaText(to: Writer, text: string): void {
  const bytes: number[] = [];
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit > 0 && unit < 0x80) bytes.push(unit);
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 0x3f));
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
  }
  to.u16(bytes.length);
  to.bytes(Uint8Array.from(bytes));
}

/** Reads an address: the length of IP and port together, the IP, the port. */
export function readEndpoint(from: Reader): Address {
  const address = parseRawAddress(from.bytes(from.u8()));
  if (address === undefined) from.fail();
  return address ?? '';
}

export function writeEndpoint(to: Writer, address: Address): void {
  const bytes = rawAddress(address);
  to.u8(bytes.length);
  to.bytes(bytes);
}

/** The first message in each direction of a connection between Cassandra nodes. */
import { type Address, ByteReader, ByteWriter } from '../../../core/index.ts';
import { readEndpoint, writeEndpoint } from './fields.ts';
import { checksum, Framing } from './frames.ts';

/** Version of Cassandra 4.0, which all later ones accept. */
export const MESSAGING_VERSION = 12;
const MAGIC = 0xca552dfa;

/** First message of the side that opens the connection. */
export interface Initiate {
  readonly framing: Framing;
  /** Address of the sender. Answers go there, over another connection. */
  readonly from: Address;
}

/** Opens a connection for gossip, with {@link Framing.Crc}. */
export function encodeInitiate(from: Address): Uint8Array {
  const to = new ByteWriter();
  to.u32(MAGIC);
  // Maximum, minimum and requested version.
  for (let i = 0; i < 3; i++) to.u8(MESSAGING_VERSION);
  to.u8(URGENT | CRC_FRAMING);
  writeEndpoint(to, from);
  to.u32(checksum(to.view()));
  return to.view();
}

const URGENT = 1;
const CRC_FRAMING = 1 << 4;

/** Returns undefined if more bytes must follow. */
export function decodeInitiate(data: Uint8Array): Initiate | 'invalid' | undefined {
  const from = new ByteReader(data);
  const magic = from.u32();
  if (from.ok && magic !== MAGIC) return 'invalid';
  const length = BYTES_BEFORE_ADDRESS + 1 + (data[BYTES_BEFORE_ADDRESS] ?? 0) + CHECKSUM_BYTES;
  if (data.length <= BYTES_BEFORE_ADDRESS || data.length < length) return undefined;
  const [versionMax, versionMin] = [from.u8(), from.u8()];
  from.u8(); // Requested version, from the time before version 12.
  const flags = from.u8();
  const framing = ((flags >> 2) & 1) | ((flags >> 3) & 2);
  const sender = readEndpoint(from);
  const isIntact = from.u32() === checksum(data.subarray(0, length - CHECKSUM_BYTES));
  const isCommon = versionMin <= MESSAGING_VERSION && MESSAGING_VERSION <= versionMax;
  const isValid = from.ok && from.left === 0 && isIntact && isCommon && framing <= Framing.Crc;
  return isValid ? { framing: framing as Framing, from: sender } : 'invalid';
}

const BYTES_BEFORE_ADDRESS = 8;
const CHECKSUM_BYTES = 4;

/** Answer to an {@link Initiate}. */
export interface Accept {
  readonly versionMax: number;
  readonly version: number;
}

export const ACCEPT_BYTES = 12;

export function encodeAccept(): Uint8Array {
  const to = new ByteWriter();
  to.u32(MESSAGING_VERSION);
  to.u32(MESSAGING_VERSION);
  to.u32(checksum(to.view()));
  return to.view();
}

/** Returns undefined if the checksum is wrong. */
export function decodeAccept(data: Uint8Array): Accept | undefined {
  const from = new ByteReader(data);
  const accept = { versionMax: from.u32(), version: from.u32() };
  return from.u32() === checksum(data.subarray(0, 8)) ? accept : undefined;
}

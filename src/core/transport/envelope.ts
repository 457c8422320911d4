/**
 * Packets of wire version 1: the envelope of each message over UDP.
 *
 * | bytes  | field                                                                    |
 * | ------ | ------------------------------------------------------------------------ |
 * | 1      | version (high nibble), address flag (bit 3), kind (bits 0 to 2)          |
 * | 1      | key id; 0: no key                                                        |
 * | 8      | nodeId of the sender                                                     |
 * | 8      | nodeId of the receiver; zero in a hello                                  |
 * | 6      | counter, with a key only                                                 |
 * | 7 / 19 | advertised address, if flagged: only if it differs from the UDP source   |
 * | …      | body                                                                     |
 * | 4      | CRC-32 of everything before it; with a key: a tag of 16 bytes            |
 *
 * The body of a message belongs to the design. Hello and welcome contain the hash of the cluster
 * name (8 bytes) and a nonce (6 bytes), so both have the same length. `gone` contains the nodeId
 * for which the packet was meant (8 bytes).
 *
 * With a key, the body is encrypted, and the tag covers all bytes before it. It also covers the
 * sender's address and the cluster hash, see `net/packet-cipher.ts`.
 *
 * Later versions: a new kind takes a free number, and old nodes reject it as `kind`. A changed
 * field needs a new version, and old nodes reject it as `version`. Kind 7 is reserved for a longer
 * header. Versions 0 and 15 are never used. A node may send version n + 1 only to members that are
 * known to read it.
 */
import {
  ADDRESS_BYTES,
  ENVELOPE_BYTES,
  NODE_ID_BYTES,
  PACKET_BYTES_MAX,
} from '../contract/design.ts';
import { ANYONE, type Address, type NodeId } from '../contract/identity.ts';
import type { Reader, Writer } from '../bytes/bytes.ts';
import { readAddress, writeAddress } from '../bytes/address.ts';
import { crc32 } from '../bytes/crc32.ts';
import { readNodeId, writeNodeId } from '../bytes/node-id.ts';
import type { ByteReader } from '../bytes/reader.ts';
import type { ByteWriter } from '../bytes/writer.ts';

export const WIRE_VERSION = 1;

/** Maximum length of a valid datagram: 1400 bytes and an address. */
export const DATAGRAM_BYTES_MAX = PACKET_BYTES_MAX + ENVELOPE_BYTES + ADDRESS_BYTES;

/** Size of the envelope without a key and without an address. */
export const PLAIN_ENVELOPE_BYTES = 2 + 2 * NODE_ID_BYTES + 4;

/** Full tag of AES-GCM. */
export const TAG_BYTES = 16;

/** Size of the envelope with a key and without an address. */
export const SEALED_ENVELOPE_BYTES = 2 + 2 * NODE_ID_BYTES + 6 + TAG_BYTES;

export const PacketKind = { Message: 0, Hello: 1, Welcome: 2, Gone: 3 } as const;
export type PacketKind = (typeof PacketKind)[keyof typeof PacketKind];

/** Reason why data is not a valid packet. */
export type PacketFlaw = 'length' | 'version' | 'kind' | 'key' | 'checksum' | 'header';

export interface PacketHeader {
  readonly kind: PacketKind;
  readonly sender: NodeId;
  readonly receiver: NodeId;
  /** Advertised address of the sender. Undefined: the source of the packet. */
  readonly claimed: Address | undefined;
}

export interface SealedHeader extends PacketHeader {
  /** 1 … 255. */
  readonly keyId: number;
  /** 48 bits. A sender uses each number once. */
  readonly counter: number;
  /** Length of the unencrypted part before the body. */
  readonly headBytes: number;
}

/** The body of a hello and of a welcome. */
export interface Greeting {
  /** First 64 bits of the hash of the cluster name, as hexadecimal digits. */
  readonly clusterHash: string;
  /** 48 bits: random in a hello, repeated in the welcome. */
  readonly nonce: number;
}

/** {@link crc32}, or a faster function with the same result. */
export type Checksum = (data: Uint8Array) => number;

const KIND_MAX = PacketKind.Gone;
const CLAIM_FLAG = 0x08;
const NO_KEY = 0;

/** Clears the writer and writes the head. The body follows, then `endPacket`. */
export function startPacket(to: ByteWriter, header: PacketHeader): void {
  writeHead(to, header, NO_KEY);
  if (header.claimed !== undefined) writeAddress(to, header.claimed);
}

/** Clears the writer and writes the head of an encrypted packet. */
export function startSealedPacket(
  to: ByteWriter,
  header: PacketHeader,
  keyId: number,
  counter: number,
): void {
  writeHead(to, header, keyId);
  to.u48(counter);
  if (header.claimed !== undefined) writeAddress(to, header.claimed);
}

function writeHead(
  to: ByteWriter,
  { kind, sender, receiver, claimed }: PacketHeader,
  keyId: number,
) {
  to.clear();
  to.u8((WIRE_VERSION << 4) | (claimed === undefined ? 0 : CLAIM_FLAG) | kind);
  to.u8(keyId);
  writeNodeId(to, sender);
  writeNodeId(to, receiver);
}

/** Appends the checksum. */
export function endPacket(to: ByteWriter, checksum: Checksum = crc32): void {
  to.u32(checksum(to.view()));
}

/** Reads the head and sets the reader to the body. Never throws. */
export function decodePacket(
  data: Uint8Array,
  from: ByteReader,
  checksum: Checksum = crc32,
): PacketHeader | PacketFlaw {
  const kind = kindOf(data);
  if (typeof kind === 'string') return kind;
  if (data.length < PLAIN_ENVELOPE_BYTES) return 'length';
  if (data[1] !== NO_KEY) return 'key';
  const end = data.length - 4;
  from.reset(data, end);
  if (from.u32() !== checksum(data.subarray(0, end))) return 'checksum';
  from.reset(data, 2, end);
  const sender = readNodeId(from);
  const receiver = readNodeId(from);
  const claimed = data[0]! & CLAIM_FLAG ? readAddress(from) : undefined;
  if (!from.ok || sender === ANYONE) return 'header';
  return { kind, sender, receiver, claimed };
}

/** Reads the head of an encrypted packet, before the tag is checked. Never throws. */
export function decodeSealedHead(
  data: Uint8Array,
  from: ByteReader,
): SealedHeader | PacketFlaw | 'plain' {
  const kind = kindOf(data);
  if (typeof kind === 'string') return kind;
  if (data.length < PLAIN_ENVELOPE_BYTES) return 'length';
  const keyId = data[1]!;
  if (keyId === NO_KEY) return 'plain';
  if (data.length < SEALED_ENVELOPE_BYTES) return 'length';
  const end = data.length - TAG_BYTES;
  from.reset(data, 2, end);
  const sender = readNodeId(from);
  const receiver = readNodeId(from);
  const counter = from.u48();
  const claimed = data[0]! & CLAIM_FLAG ? readAddress(from) : undefined;
  if (!from.ok || sender === ANYONE) return 'header';
  return { kind, sender, receiver, claimed, keyId, counter, headBytes: end - from.left };
}

export function writeGreeting(to: Writer, greeting: Greeting): void {
  writeNodeId(to, greeting.clusterHash);
  to.u48(greeting.nonce);
}

/** Returns undefined if the body has another length. */
export function readGreeting(from: Reader): Greeting | undefined {
  const clusterHash = readNodeId(from);
  const nonce = from.u48();
  return from.ok && from.left === 0 ? { clusterHash, nonce } : undefined;
}

/** Reads the body of a `gone`. Returns undefined if it has another length. */
export function readGone(from: Reader): NodeId | undefined {
  const receiver = readNodeId(from);
  return from.ok && from.left === 0 ? receiver : undefined;
}

function kindOf(data: Uint8Array): PacketKind | PacketFlaw {
  if (data.length === 0 || data.length > DATAGRAM_BYTES_MAX) return 'length';
  const first = data[0]!;
  if (first >> 4 !== WIRE_VERSION) return 'version';
  const kind = first & 0x07;
  return isKind(kind) ? kind : 'kind';
}

function isKind(kind: number): kind is PacketKind {
  return kind <= KIND_MAX;
}

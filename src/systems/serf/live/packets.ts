/** Packets of memberlist: several messages in one, with checksum, compression and encryption. */
import { crc32 } from 'node:zlib';
import { ByteReader, ByteWriter } from '../../../core/index.ts';
import { decrypt, encrypt } from './encryption.ts';
import { expandLzw } from './lzw.ts';
import { Struct, textOf } from './msgpack.ts';
import { labelHeader, MessageType, type ClusterSecrets } from './stream-decoder.ts';

/** Much more than a packet contains. */
const EXPANDED_BYTES_MAX = 256 * 1024;
/** A compressed packet contains a compound one. */
const DEPTH_MAX = 3;

/** Why a packet was rejected. */
export type PacketFault = 'label' | 'key' | 'checksum' | 'packet';

/** Returns the messages of a packet, each with its type first. */
export function decodePacket(
  data: Buffer,
  { keys, label }: ClusterSecrets,
): Uint8Array[] | PacketFault {
  let body = data;
  let found = '';
  if (body[0] === MessageType.Label) {
    const length = body[1] ?? 0;
    found = textOf(body.subarray(2, 2 + length));
    body = body.subarray(2 + length);
  }
  if (found !== label) return 'label';
  if (keys.length > 0) {
    const plain = decrypt(keys, body, Buffer.from(label));
    if (plain === undefined) return 'key';
    body = plain;
  }
  if (body[0] === MessageType.Checksum && body.length >= 5) {
    if (crc32(body.subarray(5)) !== body.readUInt32BE(1)) return 'checksum';
    body = body.subarray(5);
  }
  return splitMessages(body) ?? 'packet';
}

function splitMessages(data: Uint8Array, depth = 0): Uint8Array[] | undefined {
  if (data.length === 0 || depth > DEPTH_MAX) return undefined;
  const from = new ByteReader(data, 1);
  if (data[0] === MessageType.Compressed) {
    const compressed = Struct.read(from);
    const plain = expandLzw(compressed.bytes('Buf'), EXPANDED_BYTES_MAX);
    return from.ok && plain !== undefined ? splitMessages(plain, depth + 1) : undefined;
  }
  if (data[0] !== MessageType.Compound) return [data];
  const lengths = Array.from({ length: from.u8() }, () => from.u16());
  const messages = lengths.map((length) => splitMessages(from.bytes(length), depth + 1));
  return from.ok && !messages.includes(undefined) ? messages.flatMap((all) => all!) : undefined;
}

export function encodePacket(
  messages: readonly Uint8Array[],
  { keys: [key], label }: ClusterSecrets,
): Buffer {
  const to = new ByteWriter();
  if (messages.length > 1) {
    to.u8(MessageType.Compound);
    to.u8(messages.length);
    for (const { length } of messages) to.u16(length);
  }
  for (const message of messages) to.bytes(message);
  const body = key === undefined ? to.view() : encrypt(key, to.view(), Buffer.from(label));
  return Buffer.concat([labelHeader(label), body]);
}

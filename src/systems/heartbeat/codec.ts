import {
  ADDRESS_BYTES,
  ANYONE,
  NODE_ID_BYTES,
  readAddress,
  readNodeId,
  textBytes,
  varintBytes,
  writeAddress,
  writeNodeId,
} from '../../core/index.ts';
import type { Book, Codec, Reader, Writer } from '../../core/index.ts';
import { STATUSES, HEARTBEAT_MAX, type MemberEntry, type HeartbeatMessage } from './messages.ts';
import { NAME_BYTES_MAX } from '../../core/check-config.ts';

const VERSION = 1;
const WANTS_REPLY = 1;

/** Version, flags, and at most three bytes for the count. */
const HEADER_BYTES = 5;

/** Name of one letter, IPv4 address, nodeId, incarnation, heartbeat, status. */
const ENTRY_BYTES_MIN = 2 + 7 + NODE_ID_BYTES + 6 + 1 + 1;

/**
 * Message format, version 1: version, flags (1: wants a reply), number of entries, entries. An
 * entry has name, address, nodeId, incarnation, heartbeat and status.
 */
export const heartbeatCodec: Codec<HeartbeatMessage> = {
  sizeOf(message: HeartbeatMessage): number {
    if (message instanceof SizedMessage) return message.bytes;
    let bytes = HEADER_BYTES;
    for (const entry of message.entries) bytes += entryBytes(entry);
    return bytes;
  },

  encode(message: HeartbeatMessage, to: Writer, book: Book): void {
    to.u8(VERSION);
    to.u8(message.wantsReply ? WANTS_REPLY : 0);
    to.varint(message.entries.length);
    for (const entry of message.entries) writeEntry(entry, to, book);
  },

  decode(from: Reader, book: Book): HeartbeatMessage | undefined {
    if (from.u8() !== VERSION) return undefined;
    const flags = from.u8();
    const count = from.varint();
    if (flags > WANTS_REPLY || count * ENTRY_BYTES_MIN > from.left) return undefined;
    const entries: MemberEntry[] = [];
    for (let i = 0; i < count; i++) {
      const entry = readEntry(from, book);
      if (entry === undefined) return undefined;
      entries.push(entry);
    }
    return from.ok && from.left === 0
      ? { type: 'gossip', entries, wantsReply: flags === WANTS_REPLY }
      : undefined;
  },
};

/**
 * Splits a table into messages that each fit in a packet. Only the last can request a reply.
 *
 * @param bytesMax at least the size of the header and the largest entry
 */
export function splitIntoMessages(
  entries: Iterable<MemberEntry>,
  bytesMax: number,
  wantsReply: boolean,
): HeartbeatMessage[] {
  const all = [...entries];
  // The public API returns plain objects.
  return splitBySizes(all, all.map(entryBytes), bytesMax, wantsReply).map((part) => ({ ...part }));
}

/** Like {@link splitIntoMessages}, for callers that already know each {@link entryBytes}. */
export function splitBySizes(
  entries: readonly MemberEntry[],
  sizes: readonly number[],
  bytesMax: number,
  wantsReply: boolean,
): HeartbeatMessage[] {
  const parts: HeartbeatMessage[] = [];
  for (let end = 0; end < sizes.length;) {
    const start = end;
    let bytes = HEADER_BYTES + sizes[end++]!;
    while (end < sizes.length && bytes + sizes[end]! <= bytesMax) bytes += sizes[end++]!;
    const isLast = end === sizes.length;
    parts.push(new SizedMessage(entries.slice(start, end), wantsReply && isLast, bytes));
  }
  return parts;
}

/** Caches its size, which hosts need for every send. A modified copy doesn't inherit the size. */
class SizedMessage implements HeartbeatMessage {
  readonly type = 'gossip';
  readonly entries: readonly MemberEntry[];
  readonly wantsReply: boolean;
  readonly #bytes: number;

  constructor(entries: readonly MemberEntry[], wantsReply: boolean, bytes: number) {
    this.entries = entries;
    this.wantsReply = wantsReply;
    this.#bytes = bytes;
  }

  get bytes(): number {
    return this.#bytes;
  }
}

/** Upper bound on the encoded size of an entry. */
export function entryBytes(entry: MemberEntry): number {
  const name = textBytes(entry.name);
  const numbers = 6 + varintBytes(entry.heartbeat) + 1;
  return varintBytes(name) + name + ADDRESS_BYTES + NODE_ID_BYTES + numbers;
}

function writeEntry(entry: MemberEntry, to: Writer, book: Book): void {
  to.text(entry.name);
  writeAddress(to, book.addressOf(entry.peer));
  writeNodeId(to, book.nodeIdOf(entry.peer));
  to.u48(entry.incarnation);
  to.varint(entry.heartbeat);
  to.u8(STATUSES.indexOf(entry.status));
}

function readEntry(from: Reader, book: Book): MemberEntry | undefined {
  const name = from.text(NAME_BYTES_MAX);
  const address = readAddress(from);
  const nodeId = readNodeId(from);
  const incarnation = from.u48();
  const heartbeat = from.varint();
  const status = STATUSES[from.u8()];
  if (!from.ok || name === '' || nodeId === ANYONE) return undefined;
  if (status === undefined || heartbeat > HEARTBEAT_MAX) return undefined;
  return { name, peer: book.peer(address, nodeId), incarnation, heartbeat, status };
}

/**
 * Messages of own state and the shared map as bytes.
 *
 * | part  | bytes                                                               |
 * | ----- | ------------------------------------------------------------------- |
 * | entry | flags 1 (map, bytes, by reference, deleted), key, rank, value       |
 * | rank  | state: owner 8, version; map: ms 6, count 2, writer 8               |
 * | value | length and bytes; by reference: length and hash 32; deleted: age ms |
 * | key   | length and UTF-8                                                    |
 *
 * Lengths, versions and ages are varints.
 */
import { CONTENT_BYTES_MAX, HASH_BYTES, readHash, writeHash } from '../entries/content.ts';
import { INLINE_BYTES_MAX, isInline, type Value, type ValueKind } from '../entries/value.ts';
import { KEY_BYTES_MAX, VERSION_MAX, type Entry } from '../entries/entry.ts';
import { AGE_MS_MAX } from '../../../membership/members/member-info.ts';
import { readSymbols, sizeOfSymbols, symbolCount, writeSymbols } from '../reconcile/symbols.ts';
import { SALT_BYTES, type SaltKey } from '../reconcile/salt.ts';
import {
  readList,
  ANYONE,
  assert,
  NODE_ID_BYTES,
  nodeId,
  proofBytes,
  textBytes,
  varintBytes,
  writeNodeId,
} from '../../../core/index.ts';
import type { NodeId, Reader, Writer } from '../../../core/index.ts';
import type { FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import type { StateMessage, MapStatus } from './messages.ts';

export const stateCodec: FeatureCodec<StateMessage> = {
  numbers: {
    'data-gossip': 10,
    'data-compare': 11,
    'data-agree': 12,
    'data-page': 13,
    'data-symbols': 29,
    'data-ask': 30,
    'data-ahead': 31,
  },
  sizeOf,
  write,
  read,
};

/** Never reordered: the index is the number on the wire. */
const MAP_STATUSES: readonly MapStatus[] = ['fresh', 'whole', 'doubtful'];
/** Bytes of the largest age, 2^40 ms, because an age grows and the size is computed once. */
const AGE_BYTES_MAX = 6;
/** Bytes of a count of entries, symbols or ids: at most 2^21, more than a node stores. */
const COUNT_BYTES_MAX = 3;
const COUNT_END = 2 ** 21;
const ID_BYTES = 4;

/** Bytes of each message without entries, symbols, ids and key; with its first byte. */
export const STATE_MESSAGE_BYTES: Readonly<Record<StateMessage['type'], number>> = {
  'data-gossip': 1 + 3,
  'data-compare': 2 + 8,
  'data-agree': 2 + 8,
  'data-page': 2 + 3,
  'data-symbols': 2 + SALT_BYTES + 3 * COUNT_BYTES_MAX,
  'data-ask': 1 + 2 * COUNT_BYTES_MAX,
  'data-ahead': 1 + 2 + AGE_BYTES_MAX,
};

/** Maximum bytes of an entry. */
export function entryBytes(entry: Entry): number {
  const keyBytes = textBytes(entry.key);
  const rankBytes = entry.type === 'map' ? STAMP_BYTES : NODE_ID_BYTES + varintBytes(entry.version);
  const rest = entry.value === undefined ? AGE_BYTES_MAX : valueBytes(entry.value);
  return 1 + varintBytes(keyBytes) + keyBytes + rankBytes + rest + proofBytes(entry.proof);
}

function valueBytes(value: Value): number {
  if (!isInline(value)) return varintBytes(value.length) + HASH_BYTES;
  return varintBytes(value.bytes.length) + value.bytes.length;
}

function sizeOf(message: StateMessage): number {
  const bytes = STATE_MESSAGE_BYTES[message.type];
  if (message.type === 'data-symbols')
    return bytes + sizeOfSymbols(message.symbols, message.entryCount);
  if (message.type === 'data-ask') return bytes + message.ids.length * ID_BYTES;
  if (message.type === 'data-ahead') return bytes + textBytes(message.key);
  if (!('entries' in message)) return bytes;
  return message.entries.reduce((sum, entry) => sum + entryBytes(entry), bytes);
}

function write(message: StateMessage, to: Writer): void {
  switch (message.type) {
    case 'data-gossip':
      return writeEntries(message.entries, to);
    case 'data-compare':
    case 'data-agree':
      to.u8(MAP_STATUSES.indexOf(message.mapStatus));
      to.u32(message.checksum.high);
      to.u32(message.checksum.low);
      return;
    case 'data-page': {
      const bits = (message.last ? 1 : 0) + (message.wantsReply ? 2 : 0);
      to.u8(MAP_STATUSES.indexOf(message.mapStatus) * 4 + bits);
      return writeEntries(message.entries, to);
    }
    case 'data-symbols':
      to.u8(MAP_STATUSES.indexOf(message.mapStatus));
      for (const word of message.salt) to.u32(word);
      to.varint(message.entryCount);
      to.varint(message.symbols.from);
      to.varint(symbolCount(message.symbols));
      return writeSymbols(message.symbols, message.entryCount, to);
    case 'data-ask':
      to.varint(message.symbolsEnd);
      to.varint(message.ids.length);
      for (const id of message.ids) to.u32(id);
      return;
    case 'data-ahead':
      to.text(message.key);
      to.varint(message.aheadMs);
      return;
  }
}

function read(type: StateMessage['type'], from: Reader): StateMessage | undefined {
  switch (type) {
    case 'data-gossip':
      return { type, entries: readEntries(from) };
    case 'data-compare':
    case 'data-agree': {
      const mapStatus = readMapStatus(from.u8(), from);
      return { type, mapStatus, checksum: { high: from.u32(), low: from.u32() } };
    }
    case 'data-page': {
      const bits = from.u8();
      const mapStatus = readMapStatus(bits >> 2, from);
      const entries = readEntries(from);
      return { type, last: (bits & 1) > 0, wantsReply: (bits & 2) > 0, mapStatus, entries };
    }
    case 'data-symbols': {
      const mapStatus = readMapStatus(from.u8(), from);
      const salt: SaltKey = [from.u32(), from.u32(), from.u32(), from.u32()];
      const entryCount = readCount(from);
      const symbols = readSymbols(readCount(from), readCount(from), entryCount, from);
      return symbols && { type, mapStatus, salt, entryCount, symbols };
    }
    case 'data-ask': {
      const symbolsEnd = readCount(from);
      const count = readCount(from);
      const ids: number[] = [];
      for (let i = 0; i < count && from.ok; i++) ids.push(from.u32());
      return { type, symbolsEnd, ids };
    }
    case 'data-ahead': {
      const key = from.text(KEY_BYTES_MAX);
      const aheadMs = from.varint();
      if (key === '' || aheadMs > AGE_MS_MAX) from.fail();
      return { type, key, aheadMs };
    }
  }
}

function readMapStatus(number: number, from: Reader): MapStatus {
  const status = MAP_STATUSES[number];
  if (status === undefined) from.fail();
  return status ?? 'fresh';
}

function readCount(from: Reader): number {
  const count = from.varint();
  if (count >= COUNT_END) from.fail();
  return count;
}

export function writeEntries(entries: readonly Entry[], to: Writer): void {
  to.varint(entries.length);
  for (const entry of entries) writeEntry(entry, to);
}

export function readEntries(from: Reader): readonly Entry[] {
  return readList(from, readEntry);
}

/** Writes an entry for a message or a record. */
export function writeEntry(entry: Entry, to: Writer): void {
  const { key, value, ageMs } = entry;
  let flags = entry.type === 'map' ? IS_MAP : 0;
  if (value === undefined) flags += IS_DELETED;
  else flags += (value.kind === 'bytes' ? IS_BYTES : 0) + (isInline(value) ? 0 : IS_REFERENCE);
  to.u8(flags);
  to.text(key);
  if (entry.type === 'map') {
    to.u48(entry.stamp.wallMs);
    to.u16(entry.stamp.count);
    writeNodeId(to, entry.stamp.by);
  } else {
    writeNodeId(to, entry.owner);
    to.varint(entry.version);
  }
  if (value === undefined) to.varint(Math.min(AGE_MS_MAX, ageMs));
  else writeValue(value, to);
}

function writeValue(value: Value, to: Writer): void {
  if (isInline(value)) {
    assert(value.bytes.length <= INLINE_BYTES_MAX, 'a value too large to travel in its entry');
    to.varint(value.bytes.length);
    to.bytes(value.bytes);
  } else {
    to.varint(value.length);
    writeHash(value.hash, to);
  }
}

/** Reads what {@link writeEntry} wrote. Malformed input lets the reader fail. */
export function readEntry(from: Reader): Entry {
  const flags = from.u8();
  if (flags > ALL_FLAGS || (flags & IS_DELETED && flags & (IS_BYTES | IS_REFERENCE))) from.fail();
  const key = from.text(KEY_BYTES_MAX);
  if (key === '') from.fail();
  if (flags & IS_MAP) {
    const stamp = { wallMs: from.u48(), count: from.u16(), by: readWriter(from) };
    return { type: 'map', key, stamp, value: readValue(flags, from), ageMs: readAge(flags, from) };
  }
  const owner = readWriter(from);
  const version = from.varint();
  if (version < 1 || version > VERSION_MAX) from.fail();
  const value = readValue(flags, from);
  return { type: 'state', owner, key, version, value, ageMs: readAge(flags, from) };
}

/** Entries in a row mostly have one writer. They share its nodeId, which saves time and memory. */
function readWriter(from: Reader): NodeId {
  const high = from.u32();
  const low = from.u32();
  if (high !== lastWriter.high || low !== lastWriter.low) {
    lastWriter = { high, low, id: nodeId(high, low) };
  }
  if (lastWriter.id === ANYONE) from.fail();
  return lastWriter.id;
}

let lastWriter = { high: 0, low: 0, id: nodeId(0, 0) };

function readAge(flags: number, from: Reader): number {
  const ageMs = flags & IS_DELETED ? from.varint() : 0;
  if (ageMs > AGE_MS_MAX) from.fail();
  return ageMs;
}

function readValue(flags: number, from: Reader): Value | undefined {
  if (flags & IS_DELETED) return undefined;
  const kind: ValueKind = flags & IS_BYTES ? 'bytes' : 'json';
  const length = from.varint();
  if (flags & IS_REFERENCE) {
    if (length <= INLINE_BYTES_MAX || length > CONTENT_BYTES_MAX) from.fail();
    return { kind, length, hash: readHash(from) };
  }
  if (length > INLINE_BYTES_MAX) from.fail();
  return { kind, bytes: from.bytes(length).slice() };
}

const STAMP_BYTES = 6 + 2 + NODE_ID_BYTES;
const IS_MAP = 1;
const IS_BYTES = 2;
const IS_REFERENCE = 4;
const IS_DELETED = 8;
const ALL_FLAGS = 15;

/**
 * Messages of queries as bytes.
 *
 * | message       | bytes                                                                       |
 * | ------------- | --------------------------------------------------------------------------- |
 * | query         | id 8, flags 1, asker, name, payload, remainingMs, spreadMs, tags, range 16; |
 * |               | tags and range only if their flag is set                                    |
 * | query-receipt | id 8, of 1                                                                  |
 * | query-answer  | id 8, outcome 1, value                                                      |
 */
import { NAME_BYTES_MAX, type Tags } from '../../membership/members/member-info.ts';
import {
  NODE_ID_BYTES,
  proofBytes,
  decodeChoice,
  readNodeId,
  textBytes,
  varintBytes,
  writeNodeId,
} from '../../core/index.ts';
import type { Reader, Writer } from '../../core/index.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import { isWithin, NO_RANGE } from '../kit/fan-out-tree.ts';
import { LARGE_BYTES_MAX, QUERY_MS_MAX, QUERY_NAME_BYTES_MAX } from './messages.ts';
import type { Query, QueryMessage, QueryAck, QueryOutcome } from './messages.ts';
import { hasNoTags, readTags, writeTags, encodedTagsBytes } from '../../membership/wire/tags.ts';

export const queryCodec: FeatureCodec<QueryMessage> = {
  numbers: { query: 25, 'query-receipt': 26, 'query-answer': 27 },
  sizeOf,
  write,
  read(type, from) {
    switch (type) {
      case 'query':
        return readQuery(from);
      case 'query-receipt':
        return { type, id: readNodeId(from), of: decodeChoice(ACKED, from.u8(), from) };
      case 'query-answer':
        return {
          type,
          id: readNodeId(from),
          outcome: decodeChoice(OUTCOMES, from.u8(), from),
          value: readBytes(from),
        };
    }
  },
};

function sizeOf(message: QueryMessage): number {
  const bytes = 1 + NODE_ID_BYTES + 1;
  if (message.type === 'query-receipt') return bytes;
  if (message.type === 'query-answer') return bytes + prefixedBytes(message.value.length);
  const { asker, name, payload, remainingMs } = message;
  let sum = bytes + prefixedBytes(textBytes(asker)) + prefixedBytes(textBytes(name));
  sum += prefixedBytes(payload.length) + varintBytes(remainingMs) + varintBytes(spreadOf(message));
  sum += proofBytes(message.proof);
  if (!hasNoTags(message.where)) sum += 1 + encodedTagsBytes(message.where);
  return hasRange(message) ? sum + 2 * NODE_ID_BYTES : sum;
}

function write(message: QueryMessage, to: Writer): void {
  writeNodeId(to, message.id);
  if (message.type === 'query') {
    writeQuery(message, to);
  } else if (message.type === 'query-receipt') {
    to.u8(ACKED.indexOf(message.of));
  } else {
    to.u8(OUTCOMES.indexOf(message.outcome));
    writeBytes(message.value, to);
  }
}

function writeQuery(query: Query, to: Writer): void {
  const { acknowledge, where } = query;
  const isForwarded = hasRange(query);
  to.u8(
    (acknowledge ? ACKNOWLEDGE : 0) + (hasNoTags(where) ? 0 : TAGS) + (isForwarded ? RANGE : 0),
  );
  to.text(query.asker);
  to.text(query.name);
  writeBytes(query.payload, to);
  to.varint(query.remainingMs);
  to.varint(spreadOf(query));
  if (!hasNoTags(where)) writeTags(where, to);
  if (!isForwarded) return;
  writeNodeId(to, query.first);
  writeNodeId(to, query.last);
}

function readQuery(from: Reader): Query {
  const id = readNodeId(from);
  const flags = from.u8();
  if (flags > ACKNOWLEDGE + TAGS + RANGE) from.fail();
  const asker = from.text(NAME_BYTES_MAX);
  const name = from.text(QUERY_NAME_BYTES_MAX);
  const payload = readBytes(from);
  const remainingMs = from.varint();
  const spreadMs = from.varint();
  if (asker === '' || name === '' || remainingMs > QUERY_MS_MAX || spreadMs > remainingMs)
    from.fail();
  const where = flags & TAGS ? readTags(from) : NO_TAGS;
  const isForwarded = (flags & RANGE) > 0;
  const range = isForwarded ? { first: readNodeId(from), last: readNodeId(from) } : NO_RANGE;
  if (isForwarded && range.first > range.last) from.fail();
  const acknowledge = (flags & ACKNOWLEDGE) > 0;
  return {
    type: 'query',
    id,
    asker,
    name,
    payload,
    where,
    ...range,
    remainingMs,
    spreadMs,
    acknowledge,
  };
}

function writeBytes(value: Uint8Array, to: Writer): void {
  to.varint(value.length);
  to.bytes(value);
}

/** Copies the bytes, because the read buffer is used again. */
function readBytes(from: Reader): Uint8Array {
  const length = from.varint();
  if (length > LARGE_BYTES_MAX) from.fail();
  return from.ok ? from.bytes(length).slice() : new Uint8Array();
}

/** A channel shortens `remainingMs`, and a longer spread would make the message invalid. */
function spreadOf({ remainingMs, spreadMs }: Query): number {
  return Math.min(spreadMs, remainingMs);
}

function hasRange({ first, last }: Query): boolean {
  return isWithin(first, { first, last });
}

function prefixedBytes(bytes: number): number {
  return varintBytes(bytes) + bytes;
}

const ACKNOWLEDGE = 1;
const TAGS = 2;
const RANGE = 4;
/** Never reordered: the index is the number on the wire. */
const ACKED: readonly QueryAck['of'][] = ['query', 'acknowledgement', 'answer'];
const OUTCOMES: readonly QueryOutcome[] = [
  'acknowledged',
  'answered',
  'failed',
  'no-handler',
  'busy',
  'too-large',
];
const NO_TAGS: Tags = {};

/**
 * A fragment as bytes. Numbers without a size are varints.
 *
 * | part     | bytes                                                                   |
 * | -------- | ----------------------------------------------------------------------- |
 * | fragment | kind 1, name, id, remainingMs, length, offset, context?, size and bytes |
 * | context  | flags 1; present if the kind has `HAS_CONTEXT` added                    |
 */
import { decodeChoice, textBytes, varintBytes } from '../../core/index.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import { DIRECT_BYTES_MAX, DIRECT_MS_MAX, DIRECT_NAME_BYTES_MAX } from './messages.ts';
import type { Fragment } from './messages.ts';

export const fragmentCodec: FeatureCodec<Fragment> = {
  numbers: { 'direct-fragment': 52 },

  sizeOf: ({ bytes, context, id, name }) =>
    HEAD_BYTES + textBytes(name) + varintBytes(id) + (context ? 1 : 0) + bytes.length,

  write({ kind, name, id, remainingMs, length, offset, context, bytes }, to) {
    to.u8(KINDS.indexOf(kind) + (context ? HAS_CONTEXT : 0));
    to.text(name);
    to.varint(id);
    to.varint(remainingMs);
    to.varint(length);
    to.varint(offset);
    if (context) to.u8(context.isForDrain ? FOR_DRAIN : 0);
    to.varint(bytes.length);
    to.bytes(bytes);
  },

  read(type, from) {
    const head = from.u8();
    const kind = decodeChoice(KINDS, head & ~HAS_CONTEXT, from);
    const name = from.text(DIRECT_NAME_BYTES_MAX);
    const id = from.varint();
    const remainingMs = from.varint();
    const length = from.varint();
    const offset = from.varint();
    const context = head & HAS_CONTEXT ? { isForDrain: (from.u8() & FOR_DRAIN) > 0 } : undefined;
    const size = from.varint();
    if (remainingMs > DIRECT_MS_MAX || length > DIRECT_BYTES_MAX || offset + size > length)
      from.fail();
    // Not copied, because it is decoded or reassembled at once.
    return { type, id, kind, name, context, remainingMs, length, offset, bytes: from.bytes(size) };
  },
};

/** Type, kind, the length of the name, and four numbers of three bytes. */
const HEAD_BYTES = 2 + 1 + 2 + 4 * 3;
/** Never reordered: the index is the number on the wire. 0.8 reads the first six. */
const KINDS = [
  'request',
  'answered',
  'failed',
  'no-handler',
  'busy',
  'too-large',
  'leaving',
  'forbidden',
  'dropped',
  'cancelled',
  'timeout',
  'unreachable',
] as const;
const HAS_CONTEXT = 64;
const FOR_DRAIN = 1;

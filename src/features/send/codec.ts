/** A fragment as bytes: kind 1, name, then as varints id, remainingMs, length, offset, size. */
import { decodeChoice, textBytes, varintBytes } from '../../core/index.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import { DIRECT_BYTES_MAX, DIRECT_MS_MAX, DIRECT_NAME_BYTES_MAX } from './messages.ts';
import type { Fragment } from './messages.ts';

export const fragmentCodec: FeatureCodec<Fragment> = {
  numbers: { 'direct-fragment': 52 },

  sizeOf: ({ bytes, id, name }) => HEAD_BYTES + textBytes(name) + varintBytes(id) + bytes.length,

  write({ kind, name, id, remainingMs, length, offset, bytes }, to) {
    to.u8(KINDS.indexOf(kind));
    to.text(name);
    to.varint(id);
    to.varint(remainingMs);
    to.varint(length);
    to.varint(offset);
    to.varint(bytes.length);
    to.bytes(bytes);
  },

  read(type, from) {
    const kind = decodeChoice(KINDS, from.u8(), from);
    const name = from.text(DIRECT_NAME_BYTES_MAX);
    const id = from.varint();
    const remainingMs = from.varint();
    const length = from.varint();
    const offset = from.varint();
    const size = from.varint();
    if (remainingMs > DIRECT_MS_MAX || length > DIRECT_BYTES_MAX || offset + size > length)
      from.fail();
    // Not copied, because it is decoded or reassembled at once.
    return { type, id, kind, name, remainingMs, length, offset, bytes: from.bytes(size) };
  },
};

/** Type, kind, the length of the name, and four numbers of three bytes. */
const HEAD_BYTES = 2 + 1 + 2 + 4 * 3;
/** Never reordered: the index is the number on the wire. */
const KINDS = ['request', 'answered', 'failed', 'no-handler', 'busy', 'too-large'] as const;

/**
 * Direct messages as bytes. Numbers without a size are varints.
 *
 * | part             | bytes                                                           |
 * | ---------------- | --------------------------------------------------------------- |
 * | direct-fragments | flags 1 (hasGap, wantsAck), ack, oldest, seq, count, fragments  |
 * | fragment         | kind 1, name, id, remainingMs, length, offset, size and bytes   |
 */
import { type Reader, type Writer, decodeChoice } from '../../core/index.ts';
import { DIRECT_BYTES_MAX, DIRECT_MS_MAX, DIRECT_NAME_BYTES_MAX } from './messages.ts';
import type { DirectMessage, Fragment } from './messages.ts';
import { extendedCodec } from '../../membership/wire/feature-codec.ts';

export const directCodec = extendedCodec<DirectMessage>({
  numbers: { 'direct-fragments': 35, 'direct-dial': 36 },
  write(message, to) {
    if (message.type === 'direct-dial') return;
    const { hasGap, wantsAck, ack, oldest, seq, fragments } = message;
    to.u8((hasGap ? HAS_GAP : 0) + (wantsAck ? WANTS_ACK : 0));
    for (const number of [ack, oldest, seq, fragments.length]) to.varint(number);
    for (const fragment of fragments) writeFragment(fragment, to);
  },
  read(type, from) {
    if (type === 'direct-dial') return { type };
    const flags = from.u8();
    const [ack, oldest, seq, count] = [from.varint(), from.varint(), from.varint(), from.varint()];
    if (flags > HAS_GAP + WANTS_ACK || oldest > seq || seq > SEQ_MAX) from.fail();
    const fragments: Fragment[] = [];
    for (let i = 0; i < count && from.ok; i++) fragments.push(readFragment(from));
    const [hasGap, wantsAck] = [(flags & HAS_GAP) > 0, (flags & WANTS_ACK) > 0];
    return { type, ack, hasGap, wantsAck, oldest, seq, fragments };
  },
});

function writeFragment(fragment: Fragment, to: Writer): void {
  const { kind, name, id, remainingMs, length, offset, bytes } = fragment;
  to.u8(KINDS.indexOf(kind));
  to.text(name);
  for (const number of [id, remainingMs, length, offset, bytes.length]) to.varint(number);
  to.bytes(bytes);
}

function readFragment(from: Reader): Fragment {
  const kind = decodeChoice(KINDS, from.u8(), from);
  const name = from.text(DIRECT_NAME_BYTES_MAX);
  const [id, remainingMs] = [from.varint(), from.varint()];
  const [length, offset, size] = [from.varint(), from.varint(), from.varint()];
  if (remainingMs > DIRECT_MS_MAX || length > DIRECT_BYTES_MAX || offset + size > length)
    from.fail();
  const bytes = from.ok ? from.bytes(size).slice() : new Uint8Array();
  return { id, kind, name, remainingMs, length, offset, bytes };
}

const HAS_GAP = 1;
const WANTS_ACK = 2;
/** Enough for a million fragments a second for a century, and exact when added to. */
const SEQ_MAX = 2 ** 52;
/** Never reordered: the index is the number on the wire. */
const KINDS = ['request', 'answered', 'failed', 'no-handler', 'busy', 'too-large'] as const;

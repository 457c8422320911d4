/** Messages of writes under locks as bytes: their fields in order. Terms and positions have 6. */
import { proofBytes, readListUpTo, type Reader } from '../../../core/index.ts';
import { extendedCodec, type FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import { SCOPES } from '../../kit/lock-cover.ts';
import { readEntries, readEntry, writeEntries, writeEntry } from '../wire/codec.ts';
import type { LockedMessage } from '../wire/locked-messages.ts';

const unsignedCodec = extendedCodec<LockedMessage>({
  numbers: { 'locked-write': 121, 'locked-ack': 122, 'locked-fetch': 123, 'locked-entries': 124 },
  isReply: ({ type }) => type === 'locked-ack' || type === 'locked-entries',
  write(message, to) {
    to.varint(message.id);
    if (message.type === 'locked-entries') {
      to.u48(message.position);
      to.u8(Number(message.isComplete));
      return writeEntries(message.entries, to);
    }
    to.u48(message.term);
    if (message.type === 'locked-ack') return to.u8(Number(message.isLogged));
    if (message.type === 'locked-fetch') to.u48(message.since);
    to.varint(message.scopes.length);
    for (const scope of message.scopes) to.varint(scope);
    if (message.type === 'locked-write') writeEntry(message.entry, to);
  },
  read(type, from) {
    const id = from.varint();
    if (type === 'locked-entries') {
      const position = from.u48();
      return { type, id, position, isComplete: from.u8() > 0, entries: readEntries(from) };
    }
    const term = from.u48();
    if (type === 'locked-ack') return { type, id, term, isLogged: from.u8() > 0 };
    return type === 'locked-fetch'
      ? { type, id, term, since: from.u48(), scopes: readScopes(from) }
      : { type, id, term, scopes: readScopes(from), entry: readEntry(from) };
  },
});

export const lockedCodec: FeatureCodec<LockedMessage> = {
  ...unsignedCodec,
  // A batch of a channel needs room for the proof of each entry.
  sizeOf(message) {
    const entries = 'entry' in message ? [message.entry] : 'entries' in message && message.entries;
    const bytes = unsignedCodec.sizeOf(message);
    return entries ? entries.reduce((sum, { proof }) => sum + proofBytes(proof), bytes) : bytes;
  },
};

function readScopes(from: Reader): readonly number[] {
  const scopes = readListUpTo(SCOPES, from, () => from.varint());
  if (scopes.some((scope) => scope >= SCOPES)) from.fail();
  return scopes;
}

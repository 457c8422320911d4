/** Messages of waiting writes as bytes: the id as a varint, and in a request the entry. */
import { extendedCodec } from '../../../membership/wire/feature-codec.ts';
import type { ReplicaMessage } from './messages.ts';
import { readEntry, writeEntry } from '../codec.ts';

export const replicaCodec = extendedCodec<ReplicaMessage>({
  numbers: { 'replica-request': 39, 'replica-ack': 40 },
  write(message, to) {
    to.varint(message.id);
    if (message.type === 'replica-request') writeEntry(message.entry, to);
  },
  read(type, from) {
    const id = from.varint();
    return type === 'replica-ack' ? { type, id } : { type, id, entry: readEntry(from) };
  },
});

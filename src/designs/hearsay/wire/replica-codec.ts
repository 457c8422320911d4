/** Messages of waiting writes as bytes: the id as a varint, and in a request the entry. */
import { extendedCodec } from './feature-codec.ts';
import type { ReplicaMessage } from './replica-messages.ts';
import { readEntry, writeEntry } from './state-codec.ts';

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

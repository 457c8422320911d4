/** Messages of waiting writes as bytes: the id as a varint, and in a request the entry. */
import { proofBytes } from '../../../core/index.ts';
import { extendedCodec, type FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import type { ReplicaMessage } from './messages.ts';
import { readEntry, writeEntry } from '../codec.ts';

const unsignedCodec = extendedCodec<ReplicaMessage>({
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

export const replicaCodec: FeatureCodec<ReplicaMessage> = {
  ...unsignedCodec,
  // A batch of a channel needs room for the proof of each entry.
  sizeOf: (message) =>
    unsignedCodec.sizeOf(message) + ('entry' in message ? proofBytes(message.entry.proof) : 0),
};

/** Messages of waiting writes as bytes: an id, or a count and ids; then any entry or reason. */
import { readList, proofBytes } from '../../../core/index.ts';
import { extendedCodec, type FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import { REFUSALS, type ReplicaMessage } from '../wire/replica-messages.ts';
import { readEntry, writeEntry } from '../wire/codec.ts';

const unsignedCodec = extendedCodec<ReplicaMessage>({
  numbers: {
    'replica-request': 39,
    'replica-ack': 40,
    'replica-receipt': 59,
    'replica-refusal': 120,
  },
  isReply: ({ type }) => type !== 'replica-request',
  write(message, to) {
    if (message.type === 'replica-receipt') {
      to.varint(message.ids.length);
      for (const id of message.ids) to.varint(id);
    } else to.varint(message.id);
    if (message.type === 'replica-request') writeEntry(message.entry, to);
    if (message.type === 'replica-refusal') to.u8(REFUSALS.indexOf(message.why));
  },
  read(type, from) {
    if (type === 'replica-receipt') return { type, ids: readList(from, () => from.varint()) };
    const id = from.varint();
    if (type === 'replica-refusal') return { type, id, why: REFUSALS[from.u8()] ?? 'full' };
    return type === 'replica-ack' ? { type, id } : { type, id, entry: readEntry(from) };
  },
});

export const replicaCodec: FeatureCodec<ReplicaMessage> = {
  ...unsignedCodec,
  // A batch of a channel needs room for the proof of each entry.
  sizeOf: (message) =>
    unsignedCodec.sizeOf(message) + ('entry' in message ? proofBytes(message.entry.proof) : 0),
};

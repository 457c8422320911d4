/**
 * A parcel as bytes: `isForAll` 1, the number of entries, and the entries as in `data-gossip`. Each
 * entry is followed by `waitId`, and by the length and the bytes of its large value.
 */
import { readList, ByteWriter, proofBytes, type Reader } from '../../../core/index.ts';
import type { FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import { readEntry, writeEntry } from '../wire/codec.ts';
import { mailedLengthOf } from '../entries/value.ts';
import type { MailMessage, ParcelItem, StateParcel } from '../wire/mail-messages.ts';

export const mailCodec: FeatureCodec<MailMessage> = {
  numbers: { 'data-missed': 57, 'data-parcel': 58 },
  sizeOf: (message) =>
    message.type === 'data-missed' ? TYPE_BYTES : (ENCODINGS.get(message) ?? encode(message)).size,
  write(message, to) {
    if (message.type === 'data-missed') return;
    for (const part of ENCODINGS.get(message)?.parts ?? encode(message).parts) to.bytes(part);
  },
  read(type, from) {
    if (type === 'data-missed') return { type };
    const left = from.left;
    const flags = from.u8();
    if (flags > 1) from.fail();
    const mail = { type, isForAll: flags === 1, items: readList(from, readItem) };
    ENCODINGS.set(mail, { size: TYPE_BYTES + left - from.left });
    return mail;
  },
};

interface Encoding {
  /** With the proofs of the entries, for which a batch needs room. */
  readonly size: number;
  /** The large values, which are not copied, and the bytes between them. */
  readonly parts?: readonly Uint8Array[];
}

function encode(mail: StateParcel): Required<Encoding> {
  const parts: Uint8Array[] = [];
  let size = TYPE_BYTES;
  scratch.clear();
  scratch.u8(mail.isForAll ? 1 : 0);
  scratch.varint(mail.items.length);
  for (const { entry, waitId, bytes } of mail.items) {
    writeEntry(entry, scratch);
    scratch.varint(waitId);
    scratch.varint(bytes?.length ?? 0);
    size += proofBytes(entry.proof);
    if (bytes === undefined) continue;
    parts.push(scratch.copy(), bytes);
    scratch.clear();
  }
  parts.push(scratch.copy());
  const encoding = { size: parts.reduce((sum, { length }) => sum + length, size), parts };
  ENCODINGS.set(mail, encoding);
  return encoding;
}

function readItem(from: Reader): ParcelItem {
  const entry = readEntry(from);
  const waitId = from.varint();
  const length = from.varint();
  if (length > 0 && length !== mailedLengthOf(entry.value)) from.fail();
  return { entry, waitId, bytes: length > 0 ? from.bytes(length).slice() : undefined };
}

/** Most receivers get the same message, so it is encoded once. */
const ENCODINGS = new WeakMap<StateParcel, Encoding>();
const scratch = new ByteWriter();
const TYPE_BYTES = 2;

/** Mail as bytes: `isForAll` 1, then the entries as in `data-gossip`. */
import { ByteWriter, varintBytes } from '../../../core/index.ts';
import type { FeatureCodec } from '../../../membership/wire/feature-codec.ts';
import { entryBytes, readEntries, writeEntries } from '../codec.ts';
import type { MailMessage, StateMail } from './messages.ts';

export const mailCodec: FeatureCodec<MailMessage> = {
  numbers: { 'data-mail': 56, 'data-missed': 57 },
  sizeOf: (message) => (message.type === 'data-mail' ? encodingOf(message).size : TYPE_BYTES),
  write(message, to) {
    if (message.type === 'data-mail') to.bytes((encodingOf(message).bytes ??= encode(message)));
  },
  read(type, from) {
    if (type === 'data-missed') return { type };
    const left = from.left;
    const flags = from.u8();
    if (flags > 1) from.fail();
    const mail = { type, isForAll: flags === 1, entries: readEntries(from) };
    ENCODINGS.set(mail, { size: TYPE_BYTES + left - from.left });
    return mail;
  },
};

interface Encoding {
  readonly size: number;
  bytes?: Uint8Array;
}

function encodingOf(mail: StateMail): Encoding {
  let encoding = ENCODINGS.get(mail);
  if (encoding === undefined) {
    const headBytes = TYPE_BYTES + 1 + varintBytes(mail.entries.length);
    const size = mail.entries.reduce((sum, entry) => sum + entryBytes(entry), headBytes);
    ENCODINGS.set(mail, (encoding = { size }));
  }
  return encoding;
}

function encode({ isForAll, entries }: StateMail): Uint8Array {
  scratch.clear();
  scratch.u8(isForAll ? 1 : 0);
  writeEntries(entries, scratch);
  return scratch.copy();
}

/** All receivers get the same message, so it is measured and encoded once. */
const ENCODINGS = new WeakMap<StateMail, Encoding>();
const scratch = new ByteWriter();
const TYPE_BYTES = 2;

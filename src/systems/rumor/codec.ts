import { textBytes, type Codec, type Reader, type Writer } from '../../core/index.ts';
import { TEXT_BYTES_MAX } from './config.ts';
import type { RumorMessage } from './messages.ts';

/** Messages by their number. */
const MESSAGES: readonly RumorMessage[] = [
  { type: 'rumor' },
  { type: 'pull' },
  { type: 'feedback', useful: false },
  { type: 'feedback', useful: true },
  { type: 'other' },
];

/** A small update, such as that of a member. A record fits into it. */
const RUMOR_BYTES = 100;

export const rumorCodec: Codec<RumorMessage> = {
  sizeOf(message: RumorMessage): number {
    if (message.type === 'rumor') return RUMOR_BYTES;
    // Type, length of the key and version take a byte each.
    return message.type === 'pull' && message.held ? 3 + textBytes(message.held.key) : 1;
  },

  encode(message: RumorMessage, to: Writer): void {
    to.u8(
      MESSAGES.findIndex(
        (other) =>
          other.type === message.type &&
          (message.type !== 'feedback' || (other as typeof message).useful === message.useful),
      ),
    );
    const record = message.type === 'rumor' ? message.record : undefined;
    const head = message.type === 'pull' ? message.held : record;
    if (head === undefined) return;
    to.text(head.key);
    to.varint(head.version);
    if (record !== undefined) to.text(record.value);
  },

  decode(from: Reader): RumorMessage | undefined {
    let message = MESSAGES[from.u8()];
    if (from.left > 0 && (message?.type === 'rumor' || message?.type === 'pull')) {
      const held = { key: from.text(TEXT_BYTES_MAX), version: from.varint() };
      message =
        message.type === 'pull'
          ? { type: 'pull', held }
          : { type: 'rumor', record: { ...held, value: from.text(TEXT_BYTES_MAX) } };
    }
    return from.ok && from.left === 0 ? message : undefined;
  },
};

import type { Codec, Reader, Writer } from '../../core/index.ts';
import type { RumorMessage } from './messages.ts';

/** Messages by their number. */
const MESSAGES: readonly RumorMessage[] = [
  { type: 'rumor' },
  { type: 'pull' },
  { type: 'feedback', useful: false },
  { type: 'feedback', useful: true },
  { type: 'other' },
];

/** A small update, such as that of a member. The text itself is not sent. */
const RUMOR_BYTES = 100;

export const rumorCodec: Codec<RumorMessage> = {
  sizeOf: ({ type }) => (type === 'rumor' ? RUMOR_BYTES : 1),

  encode(message: RumorMessage, to: Writer): void {
    to.u8(
      MESSAGES.findIndex(
        (other) =>
          other.type === message.type &&
          (message.type !== 'feedback' || (other as typeof message).useful === message.useful),
      ),
    );
  },

  decode(from: Reader): RumorMessage | undefined {
    const message = MESSAGES[from.u8()];
    return from.ok && from.left === 0 ? message : undefined;
  },
};

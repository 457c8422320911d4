/**
 * All messages as bytes, version 1.
 *
 * The first byte is version · 32 + type. A receiver drops unknown versions and types, and the host
 * counts them. So a node may send a later version only to members known to support it.
 */
import { assert, type Codec } from '../../core/index.ts';
import {
  bytesAboveMessage,
  isMembershipMessage,
  MEMBERSHIP_TYPES,
  membershipBytes,
  MESSAGE_BYTES,
  readMembership,
  writeMembership,
} from '../../membership/wire/codec.ts';
import { identityCodec } from '../../membership/wire/identity-codec.ts';
import type { Message } from '../../membership/wire/messages.ts';
import type { ProcessSharedData } from '../../membership/contract/process-shared-data.ts';
import { digestCodec } from '../../membership/wire/digest-codec.ts';
import { censusCodec } from '../../membership/wire/census-codec.ts';
import { waveCodec } from '../../membership/wire/wave-codec.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import { channelCodec, FEATURES, type HearsayMessage } from './features.ts';

export function hearsayCodec({ book, interner }: ProcessSharedData): Codec<HearsayMessage> {
  return {
    sizeOf(message) {
      switch (message.type) {
        case 'ping':
        case 'ack': // The most frequent ones.
          return MESSAGE_BYTES.ping + bytesAboveMessage(message.updates);
        default:
          if (isMembershipMessage(message)) return membershipBytes(message, book);
          return codecOf(message.type).sizeOf(message);
      }
    },
    encode(message, to, book) {
      if (isMembershipMessage(message)) {
        to.u8(VERSION * 32 + MEMBERSHIP_TYPES.indexOf(message.type));
        writeMembership(message, to, book);
      } else {
        const codec = codecOf(message.type);
        const number = codec.numbers[message.type]!;
        to.u8(VERSION * 32 + (number < 32 ? number : EXTENDED_TYPE));
        if (number >= 32) to.varint(number - 32);
        codec.write(message, to);
      }
    },
    decode(from, book) {
      const head = from.u8();
      if (Math.floor(head / 32) !== VERSION) return undefined;
      const number = head % 32 === EXTENDED_TYPE ? 32 + from.varint() : head % 32;
      const type = MEMBERSHIP_TYPES[number];
      if (type !== undefined) return readMembership(type, from, book, interner);
      const featureType = FEATURE_TYPES[number];
      const message = featureType && codecOf(featureType).read(featureType, from);
      return from.ok && from.left === 0 ? (message as HearsayMessage | undefined) : undefined;
    },
  };
}

function codecOf(type: string): FeatureCodec<Message> {
  return CODEC_BY_TYPE.get(type)!;
}

const VERSION = 1;
/** For numbers from 32 on: a varint with the number − 32 follows, then the message. */
export const EXTENDED_TYPE = 24;

const CODECS: readonly FeatureCodec<Message>[] = [
  digestCodec,
  waveCodec,
  censusCodec,
  identityCodec,
  channelCodec,
  ...FEATURES.flatMap(({ codecs }) => codecs),
];
const CODEC_BY_TYPE = new Map<string, FeatureCodec<Message>>();
/** Types with a codec of their own, by their number on the wire. */
export const FEATURE_TYPES: (HearsayMessage['type'] | undefined)[] = [];
for (const codec of CODECS) {
  for (const [type, number] of Object.entries(codec.numbers)) {
    const isTaken = number === EXTENDED_TYPE || (MEMBERSHIP_TYPES[number] ?? FEATURE_TYPES[number]);
    assert(!isTaken, `the number for message ${type} is taken`);
    CODEC_BY_TYPE.set(type, codec);
    FEATURE_TYPES[number] = type as HearsayMessage['type'];
  }
}

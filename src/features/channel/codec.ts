/**
 * Messages of channels as bytes. Numbers without a size are varints.
 *
 * | part             | bytes                                                                    |
 * | ---------------- | ------------------------------------------------------------------------ |
 * | channel-batch    | flags 1 (hasGap, wantsAck), ack, oldest, seq, count, sentMs 6, messages  |
 * | message          | number of its type, then its fields; 0 for a dropped one                 |
 * | direct-fragments | flags 1, ack, oldest, seq, count, fields of each fragment                |
 * | channel-relay    | name, nodeId 8, length and body                                          |
 * | channel-part     | length of the whole, offset, length and bytes                            |
 *
 * `sentMs` is written with `READS_LARGE` added.
 */
import { NODE_ID_BYTES, readNodeId, textBytes, varintBytes } from '../../core/index.ts';
import { writeNodeId } from '../../core/index.ts';
import type { Reader, Writer } from '../../core/index.ts';
import { NAME_BYTES_MAX } from '../../membership/members/member-info.ts';
import type { Message } from '../../membership/wire/messages.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import { FRAGMENT_TYPE, MESSAGE_BYTES_MAX } from './messages.ts';
import type { Batch, ChannelMessage, ChannelPart, ChannelRelay } from './messages.ts';

export class ChannelCodec implements FeatureCodec<ChannelMessage> {
  readonly numbers = {
    'direct-fragments': 35,
    'direct-dial': 36,
    'channel-batch': 48,
    'channel-hello': 49,
    'channel-relay': 50,
    'channel-relayed': 51,
    'channel-part': 53,
  };

  readonly #byType = new Map<string, Carried>();
  readonly #byNumber: (Carried | undefined)[] = [];

  /** @param codecs those of the messages that batches may carry */
  constructor(codecs: readonly FeatureCodec<Message>[]) {
    for (const codec of [...codecs, this] as FeatureCodec<Message>[]) {
      for (const [type, number] of Object.entries(codec.numbers)) {
        // A batch in a batch could nest without end.
        if (codec === (this as object) && !/^channel-(relay|part)/.test(type)) continue;
        this.#byType.set(type, { type, number, codec });
        this.#byNumber[number] = { type, number, codec };
      }
    }
  }

  sizeOf(message: ChannelMessage): number {
    if ('body' in message) return relayBytes(message);
    if ('offset' in message) return partBytes(message);
    if (!('messages' in message)) return TYPE_BYTES;
    const { ack, oldest, seq, messages, type } = message;
    let bytes = TYPE_BYTES + 1 + (type === 'channel-batch' ? 6 : 0);
    for (const number of [ack, oldest, seq, messages.length]) bytes += varintBytes(number);
    for (const each of messages) bytes += each === undefined ? 1 : this.carriedBytes(each);
    return bytes;
  }

  /** True if a message belongs to a feature. Only those are cut into parts. */
  isOfFeature({ type }: Message): boolean {
    return this.#byType.has(type) && !(type in this.numbers);
  }

  /** See `FeatureCodec.isReply`. */
  readonly isCarriedReply = (message: Message | undefined): boolean =>
    message !== undefined && this.#byType.get(message.type)!.codec.isReply?.(message) === true;

  /** See `FeatureCodec.allowsSlowAck`. */
  readonly carriedAllowsSlowAck = (message: Message | undefined): boolean =>
    message !== undefined &&
    this.#byType.get(message.type)!.codec.allowsSlowAck?.(message) === true;

  /** Maximum size of a message in a batch. */
  carriedBytes(message: Message): number {
    return this.#byType.get(message.type)!.codec.sizeOf(message);
  }

  write(message: ChannelMessage, to: Writer): void {
    if ('messages' in message) this.#writeBatch(message, to);
    else if ('body' in message) {
      to.text(message.name);
      writeNodeId(to, message.nodeId);
      to.varint(message.body.length);
      to.bytes(message.body);
    } else if ('offset' in message) {
      to.varint(message.length);
      to.varint(message.offset);
      to.varint(message.bytes.length);
      to.bytes(message.bytes);
    }
  }

  read(type: ChannelMessage['type'], from: Reader): ChannelMessage {
    if (type === 'direct-dial' || type === 'channel-hello') return { type };
    if (type === 'channel-batch' || type === 'direct-fragments') return this.#readBatch(type, from);
    if (type === 'channel-part') return readPart(from);
    const [name, nodeId] = [from.text(NAME_BYTES_MAX), readNodeId(from)];
    return { type, name, nodeId, body: from.bytes(from.varint()).slice() };
  }

  #writeBatch(batch: Batch, to: Writer): void {
    const { hasGap, wantsAck, ack, oldest, seq, messages, type } = batch;
    to.u8((hasGap ? HAS_GAP : 0) + (wantsAck ? WANTS_ACK : 0));
    to.varint(ack);
    to.varint(oldest);
    to.varint(seq);
    to.varint(messages.length);
    if (type === 'channel-batch') to.u48(batch.sentMs + READS_LARGE);
    for (const message of messages) {
      const carried = message && this.#byType.get(message.type)!;
      if (type === 'channel-batch') to.varint(carried?.number ?? DROPPED);
      carried?.codec.write(message!, to);
    }
  }

  #readBatch(type: Batch['type'], from: Reader): Batch {
    const flags = from.u8();
    const ack = from.varint();
    const oldest = from.varint();
    const seq = from.varint();
    const count = from.varint();
    if (flags > HAS_GAP + WANTS_ACK || oldest > seq || seq > SEQ_MAX) from.fail();
    const sentMs = type === 'channel-batch' ? from.u48() % READS_LARGE : 0;
    const implied = type === 'channel-batch' ? undefined : this.#byType.get(FRAGMENT_TYPE)!.number;
    const messages: (Message | undefined)[] = [];
    for (let i = 0; i < count && from.ok; i++) {
      const number = implied ?? from.varint();
      const carried = this.#byNumber[number];
      const message = carried?.codec.read(carried.type, from);
      if (message === undefined && number !== DROPPED) from.fail();
      messages.push(message);
    }
    const hasGap = (flags & HAS_GAP) > 0;
    const wantsAck = (flags & WANTS_ACK) > 0;
    return { type, ack, hasGap, wantsAck, oldest, seq, sentMs, messages };
  }
}

interface Carried {
  readonly type: string;
  readonly number: number;
  readonly codec: FeatureCodec<Message>;
}

function relayBytes({ body, name }: ChannelRelay): number {
  const sizes = [textBytes(name), body.length];
  return sizes.reduce((sum, size) => sum + varintBytes(size) + size, TYPE_BYTES + NODE_ID_BYTES);
}

function partBytes({ length, offset, bytes }: ChannelPart): number {
  const head = varintBytes(length) + varintBytes(offset) + varintBytes(bytes.length);
  return TYPE_BYTES + head + bytes.length;
}

function readPart(from: Reader): ChannelPart {
  const [length, offset, bytes] = [from.varint(), from.varint(), from.bytes(from.varint())];
  if (length > MESSAGE_BYTES_MAX || offset + bytes.length > length) from.fail();
  return { type: 'channel-part', length, offset, bytes }; // `PartJoiner` copies the bytes.
}

const TYPE_BYTES = 2;
/**
 * Members running 0.9 reject a batch without this mark. This release doesn't need it.
 * It is 2,200 years in ms, which no monotonic clock reaches.
 */
const READS_LARGE = 2 ** 46;
const HAS_GAP = 1;
const WANTS_ACK = 2;
const DROPPED = 0;
/** Enough for a million messages a second for a century, and exact when added to. */
const SEQ_MAX = 2 ** 52;

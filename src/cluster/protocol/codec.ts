/**
 * All messages as bytes, version 1.
 *
 * The first byte is version · 32 + type. A receiver drops unknown versions and types, and the host
 * counts them. So a node may send a later version only to members known to support it.
 */
import { aliveUpdate, type MemberUpdate } from '../../membership/members/member-info.ts';
import type { ProbeFailure } from '../../membership/members/accusation.ts';
import {
  ADDRESS_BYTES,
  assert,
  NODE_ID_BYTES,
  addressBytes,
  decodeChoice,
  varintBytes,
} from '../../core/index.ts';
import type { Book, Codec, Reader, Writer } from '../../core/index.ts';
import type { HearsayMessage, MembershipMessage } from '../../membership/messages.ts';
import type { ProcessSharedData } from '../../membership/process-shared-data.ts';
import { chunkCodec } from '../../features/state/large-values/codec.ts';
import { digestCodec } from '../../membership/wire/digest-codec.ts';
import { directCodec } from '../../features/send/codec.ts';
import type { FeatureCodec } from '../../membership/wire/feature-codec.ts';
import {
  internMemberInfo,
  internUpdates,
  PROBE_FAILURES,
  readRoute,
  readUpdate,
  readUpdates,
  STREAMS,
  updateListBytes,
  writePeer,
  writeUpdate,
  writeUpdates,
  type MemberInfoDraft,
  type RouteDraft,
  type UpdateDraft,
} from '../../membership/wire/member-codec.ts';
import { queryCodec } from '../../features/queries/codec.ts';
import { replicaCodec } from '../../features/state/replicas/codec.ts';
import { stateCodec } from '../../features/state/codec.ts';
import { topicCodec } from '../../features/topics/codec.ts';
import { voteCodec } from '../../features/run-once/codec.ts';
import { identityCodec } from '../../membership/identity/identity-codec.ts';

export function hearsayCodec({ book, interner }: ProcessSharedData): Codec<HearsayMessage> {
  return {
    sizeOf(message) {
      switch (message.type) {
        case 'ping':
        case 'ack': // The most frequent ones.
          return MESSAGE_BYTES.ping + bytesAboveMessage(message.updates);
        default:
          if (isMembershipMessage(message)) return sizeOf(message, book);
          return codecOf(message.type).sizeOf(message);
      }
    },
    encode(message, to, book) {
      if (isMembershipMessage(message)) {
        to.u8(VERSION * 32 + TYPES.indexOf(message.type));
        writeMessage(message, to, book);
      } else {
        const codec = codecOf(message.type);
        const number = codec.numbers[message.type];
        to.u8(VERSION * 32 + (number < 32 ? number : EXTENDED_TYPE));
        if (number >= 32) to.varint(number - 32);
        codec.write(message, to);
      }
    },
    decode(from, book) {
      const head = from.u8();
      if (Math.floor(head / 32) !== VERSION) return undefined;
      const number = head % 32 === EXTENDED_TYPE ? 32 + from.varint() : head % 32;
      const type = TYPES[number];
      const featureType = FEATURE_TYPES[number];
      if (type === undefined) {
        const message = featureType && codecOf(featureType).read(featureType, from);
        return from.ok && from.left === 0 ? message : undefined;
      }
      const draft = readMessage(type, from);
      return from.ok && from.left === 0 ? internMessage(draft, book, interner) : undefined;
    },
  };
}

/** Size of the largest number of updates in a message. */
const COUNT_BYTES_MAX = 3;

/** Maximum number of bytes of each message without its member updates. */
export const MESSAGE_BYTES: Readonly<Record<MembershipMessage['type'], number>> = {
  ping: 5 + COUNT_BYTES_MAX,
  ack: 5 + COUNT_BYTES_MAX,
  'ping-request': 5 + ADDRESS_BYTES + NODE_ID_BYTES + COUNT_BYTES_MAX,
  nack: 6 + COUNT_BYTES_MAX,
  gossip: 1 + COUNT_BYTES_MAX,
  probe: 5 + COUNT_BYTES_MAX,
  join: 1,
  admit: 1 + 1 + 6 + 6,
  sync: 1 + 4,
  page: 2 + COUNT_BYTES_MAX,
};

function isMembershipMessage(message: HearsayMessage): message is MembershipMessage {
  return MESSAGE_BYTES[message.type as MembershipMessage['type']] !== undefined;
}

function sizeOf(message: MembershipMessage, book: Book): number {
  let bytes = MESSAGE_BYTES[message.type];
  if (message.type === 'join') return bytes + message.info.bytes;
  if (message.type === 'ping-request')
    bytes += addressBytes(book.addressOf(message.target)) - ADDRESS_BYTES;
  return 'updates' in message ? bytes + bytesAboveMessage(message.updates) : bytes;
}

/** Returns the bytes of the updates and their count beyond those in `MESSAGE_BYTES`. */
function bytesAboveMessage(updates: readonly MemberUpdate[]): number {
  return updateListBytes(updates) + varintBytes(updates.length) - COUNT_BYTES_MAX;
}

function writeMessage(message: MembershipMessage, to: Writer, book: Book): void {
  switch (message.type) {
    case 'ping':
    case 'ack':
    case 'probe':
      to.u32(message.seq);
      break;
    case 'ping-request':
      to.u32(message.seq);
      writePeer(message.target, to, book);
      break;
    case 'nack':
      to.u32(message.seq);
      to.u8(PROBE_FAILURES.indexOf(message.failure));
      break;
    case 'join':
      writeUpdate(aliveUpdate(message.info), to, book);
      break;
    case 'admit':
      to.u8(STREAMS.indexOf(message.streams) * 2 + (message.outcome === 'name-taken' ? 1 : 0));
      to.u48(message.generation);
      to.u48(message.wallMs);
      break;
    case 'sync':
      to.u32(message.checksum);
      break;
    case 'page':
      to.u8((message.last ? 1 : 0) + (message.wantsReply ? 2 : 0));
      break;
    case 'gossip':
      break;
  }
  if ('updates' in message) writeUpdates(message.updates, to, book);
}

/** A message as read from the wire, before it gets its peers. */
type MessageDraft = MessageDraftOf<MembershipMessage>;
type MessageDraftOf<M> = M extends unknown
  ? {
      readonly [K in keyof M]: K extends 'updates'
        ? readonly UpdateDraft[]
        : K extends 'info'
          ? MemberInfoDraft
          : K extends 'target'
            ? RouteDraft
            : M[K];
    }
  : never;

function readMessage(type: MessageDraft['type'], from: Reader): MessageDraft {
  switch (type) {
    case 'ping':
    case 'ack':
    case 'probe':
      return { type, seq: from.u32(), updates: readUpdates(from) };
    case 'ping-request':
      return { type, seq: from.u32(), target: readRoute(from), updates: readUpdates(from) };
    case 'nack': {
      const seq = from.u32();
      const failure: ProbeFailure = decodeChoice(PROBE_FAILURES, from.u8(), from);
      return { type, seq, failure, updates: readUpdates(from) };
    }
    case 'gossip':
      return { type, updates: readUpdates(from) };
    case 'join':
      return { type, info: readUpdate(from).info };
    case 'admit': {
      const bits = from.u8();
      const streams = decodeChoice(STREAMS, bits >> 1, from);
      const outcome = bits & 1 ? 'name-taken' : 'welcome';
      return { type, outcome, generation: from.u48(), streams, wallMs: from.u48() };
    }
    case 'sync':
      return { type, checksum: from.u32() };
    case 'page': {
      const bits = from.u8();
      if (bits > 3) from.fail();
      return { type, last: (bits & 1) > 0, wantsReply: (bits & 2) > 0, updates: readUpdates(from) };
    }
  }
}

function internMessage(
  draft: MessageDraft,
  book: Book,
  interner: ProcessSharedData['interner'],
): MembershipMessage {
  if (draft.type === 'join') {
    return { ...draft, info: internMemberInfo(draft.info, book, interner) };
  }
  if (!('updates' in draft)) return draft;
  const updates = internUpdates(draft.updates, book, interner);
  if (draft.type !== 'ping-request') return { ...draft, updates };
  return { ...draft, target: book.peer(draft.target.address, draft.target.nodeId), updates };
}

function codecOf(type: OtherMessage['type']): FeatureCodec<OtherMessage> {
  return CODEC_BY_TYPE.get(type) as FeatureCodec<OtherMessage>;
}

/** Messages with a codec of their own. */
type OtherMessage = Exclude<HearsayMessage, MembershipMessage>;

const VERSION = 1;
/** Never reordered: the index is the number on the wire. Features have the numbers from 10 on. */
const TYPES: readonly MembershipMessage['type'][] = [
  'ping',
  'ack',
  'ping-request',
  'nack',
  'gossip',
  'probe',
  'join',
  'admit',
  'sync',
  'page',
];

/** For numbers from 32 on: a varint with the number − 32 follows, then the message. */
export const EXTENDED_TYPE = 24;

const CODEC_BY_TYPE = new Map<string, FeatureCodec<OtherMessage>>();
/** Types of the features by their number on the wire. */
export const FEATURE_TYPES: (OtherMessage['type'] | undefined)[] = [];
for (const one of [
  stateCodec,
  queryCodec,
  topicCodec,
  chunkCodec,
  digestCodec,
  directCodec,
  voteCodec,
  replicaCodec,
  identityCodec,
]) {
  const codec = one as unknown as FeatureCodec<OtherMessage>;
  for (const [type, number] of Object.entries(codec.numbers)) {
    const isFree = number !== EXTENDED_TYPE && FEATURE_TYPES[number] === undefined;
    assert(isFree, 'two message types have the same number');
    CODEC_BY_TYPE.set(type, codec);
    FEATURE_TYPES[number] = type as OtherMessage['type'];
  }
}

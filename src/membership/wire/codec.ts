/** Messages of membership as bytes, without their first byte. */
import {
  ADDRESS_BYTES,
  NODE_ID_BYTES,
  addressBytes,
  decodeChoice,
  varintBytes,
} from '../../core/index.ts';
import type { Book, Reader, Writer } from '../../core/index.ts';
import type { ProbeFailure } from '../members/accusation.ts';
import { aliveUpdate, type MemberUpdate } from '../members/member-info.ts';
import type { MemberInterner } from '../members/member-interner.ts';
import type { MembershipMessage, Message } from './messages.ts';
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
} from './member-codec.ts';
import type { MemberInfoDraft, Route, UpdateDraft } from './member-codec.ts';
import { decodeAnnouncement, encodeAnnouncement, type Announcement } from './announcement.ts';

/** Never reordered: the index is the number on the wire. Features have the numbers from 10 on. */
export const MEMBERSHIP_TYPES: readonly MembershipMessage['type'][] = [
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

export function isMembershipMessage(message: Message): message is MembershipMessage {
  return MESSAGE_BYTES[message.type as MembershipMessage['type']] !== undefined;
}

export function membershipBytes(message: MembershipMessage, book: Book): number {
  let bytes = MESSAGE_BYTES[message.type];
  if ('announcement' in message) bytes += varintBytes(encodeAnnouncement(message.announcement));
  if (message.type === 'join') return bytes + message.info.bytes;
  if (message.type === 'ping-request')
    bytes += addressBytes(book.addressOf(message.target)) - ADDRESS_BYTES;
  return 'updates' in message ? bytes + bytesAboveMessage(message.updates) : bytes;
}

/** Returns the bytes of the updates and their count beyond those in `MESSAGE_BYTES`. */
export function bytesAboveMessage(updates: readonly MemberUpdate[]): number {
  return updateListBytes(updates) + varintBytes(updates.length) - COUNT_BYTES_MAX;
}

export function writeMembership(message: MembershipMessage, to: Writer, book: Book): void {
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
    case 'join': {
      const ageMs = encodeAnnouncement(message.announcement);
      writeUpdate({ ...aliveUpdate(message.info), ageMs }, to, book);
      break;
    }
    case 'admit':
      to.u8(STREAMS.indexOf(message.streams) * 2 + (message.outcome === 'name-taken' ? 1 : 0));
      to.u48(message.generation);
      to.u48(message.wallMs);
      to.varint(encodeAnnouncement(message.announcement));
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

/** Returns undefined for malformed input, which must not get a route. */
export function readMembership(
  type: MembershipMessage['type'],
  from: Reader,
  book: Book,
  interner: MemberInterner,
): MembershipMessage | undefined {
  const draft = readDraft(type, from);
  return from.ok && from.left === 0 ? internMessage(draft, book, interner) : undefined;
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
            ? Route
            : M[K];
    }
  : never;

function readDraft(type: MessageDraft['type'], from: Reader): MessageDraft {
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
    case 'join': {
      const { info, ageMs } = readUpdate(from);
      return { type, info, announcement: decodeAnnouncement(ageMs) ?? UNANNOUNCED_JOIN };
    }
    case 'admit': {
      const bits = from.u8();
      const streams = decodeChoice(STREAMS, bits >> 1, from);
      const outcome = bits & 1 ? 'name-taken' : 'welcome';
      const reply = { type, outcome, generation: from.u48(), streams, wallMs: from.u48() } as const;
      const announcement = from.left === 0 ? UNANNOUNCED_SEED : decodeAnnouncement(from.varint());
      if (announcement === undefined) from.fail();
      return { ...reply, announcement: announcement ?? UNANNOUNCED_SEED };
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

/** The oldest releases announce nothing. Level 0 gets them reported as unsupported. */
const UNANNOUNCED_JOIN: Announcement = { level: 0, phase: 'syncing', hasData: false };
const UNANNOUNCED_SEED: Announcement = { level: 0, phase: 'ready', hasData: true };

function internMessage(
  draft: MessageDraft,
  book: Book,
  interner: MemberInterner,
): MembershipMessage {
  if (draft.type === 'join') {
    return { ...draft, info: internMemberInfo(draft.info, book, interner) };
  }
  if (!('updates' in draft)) return draft;
  const updates = internUpdates(draft.updates, book, interner);
  if (draft.type !== 'ping-request') return { ...draft, updates };
  return { ...draft, target: book.peer(draft.target.address, draft.target.nodeId), updates };
}

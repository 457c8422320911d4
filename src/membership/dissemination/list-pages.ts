/** Sends entries of the member list as pages. */
import { ENVELOPE_BYTES, STREAM_BYTES_MAX, type Peer } from '../../core/index.ts';
import { MESSAGE_BYTES } from '../wire/codec.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';
import type { BaseMessage, PushPullState } from '../wire/messages.ts';
import { updateBytes } from '../wire/member-codec.ts';
import { ListPages, type Pages } from '../wire/pages.ts';
import { difference } from './digest.ts';

interface PageOptions {
  /** True if the receiver should return the entries that are missing from these pages. */
  readonly wantsReply?: boolean;
  /** Called with the last page. */
  readonly onDone?: (env: MembershipEnv) => void;
}

/** Sends the whole list, unless pages are already on their way. */
export function sendList(
  env: MembershipEnv,
  list: MemberList,
  to: Peer,
  options: PageOptions,
): void {
  if (list.streamSender.isSending(to, 'page')) return;
  sendEntries(env, list, to, withLocalMember(list, [...list.roster.slots()]), options);
}

/** Sends the entries that are missing from a digest. */
export function sendMissing(
  env: MembershipEnv,
  list: MemberList,
  to: Peer,
  hashes: readonly number[],
  options: PageOptions,
): void {
  sendEntries(env, list, to, withLocalMember(list, difference(list.roster, hashes).ours), options);
}

export function sendOwnEntry(env: MembershipEnv, list: MemberList, to: Peer): void {
  sendEntries(env, list, to, [LOCAL_MEMBER]);
}

export function sendEntries(
  env: MembershipEnv,
  list: MemberList,
  to: Peer,
  slots: readonly number[],
  { wantsReply = false, onDone }: PageOptions = {},
): void {
  const pages = pagesOf(list, slots, PAGE_BYTES_MAX - list.config.signedBytes, wantsReply);
  list.streamSender.send<BaseMessage>(env, to, 'page', pages, onDone);
}

/** Sends as many of the entries as fit a few packets. Each packet is a complete page. */
export function sendEntriesByPacket(
  env: MembershipEnv,
  list: MemberList,
  to: Peer,
  slots: readonly number[],
): void {
  const pages = pagesOf(list, slots, list.config.packetBytesMax - MESSAGE_BYTES.page, false);
  for (let sent = 0; sent < PACKETS_MAX && !pages.isDone; sent++)
    env.send(to, { ...pages.next(env.now), last: true });
}

/** Names a few random members to a node that may know only this one. */
export function sendSample(env: MembershipEnv, list: MemberList, to: Peer): void {
  const { roster, selfSlot } = list;
  const slots = roster.pickSome(SAMPLE_SIZE, env.random, selfSlot, roster.slotOfPeer(to));
  env.send(to, gossipAbout(list, slots, env.now));
}

/**
 * Names the longest-running members to seeds that are still starting. If their own seeds have
 * failed, they would otherwise conclude that the cluster is new.
 */
export function sendOldest(env: MembershipEnv, list: MemberList, to: readonly Peer[]): void {
  if (to.length === 0) return;
  const { roster } = list;
  const generationOf = (slot: number): number => roster.info(slot)!.generation;
  const slots = [...roster.liveSlots()].sort((a, b) => generationOf(a) - generationOf(b) || a - b);
  const message = gossipAbout(list, slots.slice(0, OLDEST_COUNT), env.now);
  for (const peer of to) env.send(peer, message);
}

function gossipAbout(list: MemberList, slots: readonly number[], now: number): BaseMessage {
  const room = list.config.packetBytesMax - MESSAGE_BYTES.gossip;
  return { type: 'gossip', updates: pagesOf(list, slots, room, false).next(now).updates };
}

/** A node that is still joining isn't in its own list yet, but may serve others. */
function withLocalMember({ selfSlot }: MemberList, slots: number[]): number[] {
  return selfSlot < 0 ? [...slots, LOCAL_MEMBER] : slots;
}

function pagesOf(
  list: MemberList,
  slots: readonly number[],
  bytesMax: number,
  wantsReply: boolean,
): Pages<PushPullState> {
  return new ListPages(slots, {
    bytesMax,
    read: (slot, now) =>
      slot === LOCAL_MEMBER ? list.self.currentUpdate : list.updateToSend(slot, now),
    bytesOf: updateBytes,
    toMessage: (updates, last): PushPullState => {
      return { type: 'page', updates, last, wantsReply: wantsReply && last };
    },
  });
}

/** Room for updates in one stream message. */
export const PAGE_BYTES_MAX = STREAM_BYTES_MAX - ENVELOPE_BYTES - MESSAGE_BYTES.page;
/** Slot that stands for the local member, which may not be in its own list yet. */
const LOCAL_MEMBER = -1;
/** Packets have no flow control. These fill about a third of Linux's default receive buffer. */
const PACKETS_MAX = 32;
/** Enough to keep a node connected to the cluster if its seed fails. */
const SAMPLE_SIZE = 4;
/** The oldest member is often the seed, which may have failed. */
const OLDEST_COUNT = 2;

/**
 * Push-pull: two nodes compare their member lists and exchange the differences.
 *
 * The initiator sends a checksum in a packet. If it differs, the responder sends its member list
 * over a stream, and the initiator returns the updates that were missing there. Of a long list, the
 * responder sends only hashes, and each side then gets the updates that it lacks.
 */
import { sizeFactor } from '../members/sync-interval.ts';
import {
  RateLimit,
  ENVELOPE_BYTES,
  coverageMark,
  hashText,
  NOBODY,
  STREAM_BYTES_MAX,
} from '../../core/index.ts';
import type { Peer } from '../../core/index.ts';
import { compareUpdates } from '../members/merge-order.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import { MESSAGE_BYTES } from '../codec.ts';
import { STATUSES, updateBytes } from '../wire/member-codec.ts';
import type { ProtocolCounters } from '../counters.ts';
import type { BaseMessage, PushPullState, PushPullRequest } from '../messages.ts';
import { DIGEST_HASHES_MAX, type MemberDigest, type MemberRequest } from '../wire/digest-codec.ts';
import { ListPages, preparedPages } from '../wire/pages.ts';
import { Timer } from '../timers.ts';
import type { MembershipEnv } from '../env.ts';
import type { MembershipView } from '../members/membership-view.ts';

export class PushPull {
  readonly #view: MembershipView;
  /** Incomplete member lists, by sender. */
  #incoming: Map<Peer, IncomingState> | undefined;
  #requestsSent = 0;
  #intervals = 0;
  /** Time of the last push-pull that changed the member list. */
  #repairedAtMs = -Infinity;
  #equal = 0;
  #differing = 0;
  readonly #replyLimit = new RateLimit(REPLIES_PER_SECOND_MAX);
  /** The last node that can read a digest, until its request arrives. */
  #digestReader: Peer = NOBODY;
  /** The first ping of an unknown member since the member list last changed. */
  #unknownPing: { readonly atMs: number; readonly version: number } | undefined;
  /** Incomplete member lists dropped because there were too many, or they were too long. */
  abandonedStates = 0;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** Number of updates in incomplete member lists. */
  get bufferedUpdates(): number {
    let count = 0;
    for (const { updates } of this.#incoming?.values() ?? []) count += updates.size;
    return count;
  }

  get counts(): ProtocolCounters['exchanges'] {
    return { asked: this.#requestsSent, equal: this.#equal, differing: this.#differing };
  }

  /** Requests without a reply because too many came at once. */
  get rejectedRequests(): number {
    return this.#replyLimit.rejected;
  }

  sendRequest(env: MembershipEnv, to: Peer, byStream = false): void {
    this.#requestsSent++;
    const send = (message: BaseMessage): void => {
      if (byStream) env.sendReliably(to, message, this.#view.nextSeq(), 'bulk');
      else env.send(to, message);
    };
    if (this.#usesDigest) send({ type: 'digest-offer' });
    send({ type: 'sync', checksum: this.#view.roster.checksum });
  }

  /** Starts a push-pull. A large cluster skips intervals without suspicions and repairs. */
  handleTimer(env: MembershipEnv): void {
    const { config, roster, suspicions } = this.#view;
    const calmMs = env.now - Math.max(this.#repairedAtMs, suspicions.latestMs);
    const isCalm = config.adaptivePace && calmMs > CALM_INTERVALS * config.exchangeIntervalMs;
    // The hash spreads the requests of nodes that became calm together.
    const turn = hashText(this.#view.self.name) + this.#intervals++;
    if (!isCalm || turn % sizeFactor(roster.live) === 0) this.sendRequestToRandomMember(env);
    env.after(config.exchangeIntervalMs, Timer.PushPull);
  }

  /** Compares member lists after many updates, because gossip may have missed this node. */
  handleEmptyQueue(env: MembershipEnv): void {
    if (this.#view.broadcasts.isCrowded) this.sendRequestToRandomMember(env);
  }

  /** Compares member lists if unknown members go on probing, and gossip brings no news of them. */
  handlePing(env: MembershipEnv, from: Peer): void {
    const { roster, selfSlot } = this.#view;
    if (selfSlot < 0 || roster.slotOfPeer(from) >= 0) return;
    if (this.#unknownPing?.version !== roster.version) {
      this.#unknownPing = { atMs: env.now, version: roster.version };
    } else if (env.now - this.#unknownPing.atMs >= UNKNOWN_MS) {
      this.#unknownPing = undefined;
      this.sendRequest(env, from, true);
    }
  }

  /** Returns the receiver, or `NOBODY`. */
  sendRequestToRandomMember(env: MembershipEnv): Peer {
    const info = this.#view.roster.info(this.#view.pickReachable(env.random));
    if (info === undefined) return NOBODY;
    this.sendRequest(env, info.peer);
    return info.peer;
  }

  handleRequest(env: MembershipEnv, from: Peer, { checksum }: PushPullRequest): void {
    const acceptsDigest = this.#digestReader === from;
    if (acceptsDigest) this.#digestReader = NOBODY;
    if (this.#view.selfSlot < 0) return; // Not joined: the request was for the previous instance.
    if (checksum === this.#view.roster.checksum) {
      this.#equal++;
      return;
    }
    this.#differing++;
    if (!this.#replyLimit.allow(env.now)) return;
    coverageMark('exchange');
    if (this.#usesDigest && acceptsDigest) this.#sendHashes(env, from, 'digest', this.#hashes());
    else this.sendAllUpdates(env, from, true);
    // Its seed may have ended before it passed on any entry. A node without entries asks for none.
    if (this.#view.roster.slotOfPeer(from) < 0) this.#view.features?.syncWith(env, from, true);
  }

  handleDigestOffer(from: Peer): void {
    this.#digestReader = from;
  }

  /** Sends the updates that the sender lacks, and requests those that this node lacks. */
  handleDigest(env: MembershipEnv, from: Peer, { hashes }: MemberDigest): void {
    if (this.#view.selfSlot < 0 || !this.#replyLimit.allow(env.now)) return;
    const theirs = new Set(hashes);
    const missing = [...this.#view.roster.slots()].filter(
      (slot) => !theirs.delete(this.#hash(slot)),
    );
    if (missing.length > 0) this.sendUpdates(env, from, missing, false);
    if (theirs.size > 0) this.#sendHashes(env, from, 'digest-want', [...theirs]);
  }

  handleMemberRequest(env: MembershipEnv, from: Peer, { hashes }: MemberRequest): void {
    if (this.#view.streamSender.isSending(from, 'page') || !this.#replyLimit.allow(env.now)) return;
    const wanted = new Set(hashes);
    const slots = [...this.#view.roster.slots()].filter((slot) => wanted.has(this.#hash(slot)));
    if (slots.length > 0) this.sendUpdates(env, from, slots, false);
  }

  /** True if hashes cost much less than the member list, and fit one message. */
  get #usesDigest(): boolean {
    const { live, size } = this.#view.roster;
    return live >= DIGEST_MEMBERS_MIN && size <= DIGEST_HASHES_MAX;
  }

  #hashes(): number[] {
    return Array.from(this.#view.roster.slots(), (slot) => this.#hash(slot));
  }

  /** Hash of a member in its current version and status. */
  #hash(slot: number): number {
    const { roster } = this.#view;
    return (roster.info(slot)!.hash + STATUSES.indexOf(roster.status(slot))) >>> 0;
  }

  #sendHashes(
    env: MembershipEnv,
    to: Peer,
    type: 'digest' | 'digest-want',
    hashes: readonly number[],
  ): void {
    this.#view.streamSender.send<BaseMessage>(env, to, type, preparedPages([{ type, hashes }]));
  }

  /**
   * Sends the whole member list, unless it is on its way already.
   *
   * @param wantsReply true if the receiver should return what is missing in the list
   * @param onDone called with the last page
   */
  sendAllUpdates(
    env: MembershipEnv,
    to: Peer,
    wantsReply: boolean,
    onDone?: (env: MembershipEnv) => void,
  ): void {
    if (this.#view.streamSender.isSending(to, 'page')) return;
    const slots = [...this.#view.roster.slots()];
    // Two nodes that join through each other are not in their own lists yet.
    if (this.#view.selfSlot < 0) slots.push(LOCAL_MEMBER);
    this.sendUpdates(env, to, slots, wantsReply, onDone);
  }

  sendOwnUpdate(env: MembershipEnv, to: Peer): void {
    this.sendUpdates(env, to, [LOCAL_MEMBER], false);
  }

  sendUpdates(
    env: MembershipEnv,
    to: Peer,
    slots: readonly number[],
    wantsReply: boolean,
    onDone?: (env: MembershipEnv) => void,
  ): void {
    const view = this.#view;
    const pages = new ListPages(slots, {
      bytesMax: PAGE_BYTES_MAX - view.config.signedBytes,
      read: (slot, now) =>
        slot === LOCAL_MEMBER ? view.self.currentUpdate : view.updateFor(slot, now),
      bytesOf: updateBytes,
      toMessage: (updates, last): PushPullState => {
        return { type: 'page', updates, last, wantsReply: wantsReply && last };
      },
    });
    view.streamSender.send<BaseMessage>(env, to, 'page', pages, onDone);
  }

  /** Applies a page. Returns true if the sender needs a refutation. */
  handleState(env: MembershipEnv, from: Peer, page: PushPullState, broadcast: boolean): boolean {
    const incoming = this.#incoming?.get(from) ?? { lastPageMs: 0, updates: new Map() };
    incoming.lastPageMs = env.now;
    const { roster } = this.#view;
    const { version } = roster;
    const isStranger = roster.slotOfPeer(from) < 0;
    const needsRefutation = this.#view.applyUpdates(env, page.updates, {
      from,
      broadcast,
      verifyDeaths: broadcast,
    });
    if (roster.version !== version) this.#repairedAtMs = env.now;
    for (const update of page.updates) {
      // Only names known here can be missing at the sender.
      if (roster.slotOfInfo(update.info) >= 0) incoming.updates.set(update.info.name, update);
    }
    if (!page.last) {
      this.#incoming = (this.#incoming ?? new Map()).set(from, incoming);
      this.#dropOldest(env.now, this.#incoming);
      return needsRefutation;
    }
    this.#incoming?.delete(from);
    if (page.wantsReply && this.#replyLimit.allow(env.now)) {
      this.sendUpdates(env, from, this.#slotsMissingFrom(env, incoming), false);
      // It may be a seed that has restarted alone, which has no entries and so asks for none.
      if (isStranger) this.#view.features?.syncWith(env, from, true);
    }
    return needsRefutation;
  }

  /** Drops the oldest incomplete member lists until the others are within the limits. */
  #dropOldest(now: number, allIncoming: Map<Peer, IncomingState>): void {
    let buffered = this.bufferedUpdates;
    for (const [peer, { lastPageMs, updates }] of allIncoming) {
      const isStale = now - lastPageMs > INCOMING_MS_MAX;
      const isFull = allIncoming.size > INCOMING_MAX || buffered > BUFFERED_UPDATES_MAX;
      if (!isStale && !isFull) return;
      buffered -= updates.size;
      this.abandonedStates++;
      allIncoming.delete(peer);
    }
  }

  /** Members that the sender did not have, or had in an older version. */
  #slotsMissingFrom(env: MembershipEnv, incoming: IncomingState): number[] {
    const missing: number[] = [];
    for (const slot of this.#view.roster.slots()) {
      const mine = this.#view.updateFor(slot, env.now);
      if (mine === undefined) continue;
      const theirs = incoming.updates.get(mine.info.name);
      const isNewer =
        theirs === undefined ||
        compareUpdates(mine.info, mine.status, theirs.info, theirs.status) > 0;
      if (isNewer) missing.push(slot);
    }
    return missing;
  }
}

interface IncomingState {
  /** Time of the last page. */
  lastPageMs: number;
  readonly updates: Map<string, MemberUpdate>;
}

/** Room for updates in one stream message. */
export const PAGE_BYTES_MAX = STREAM_BYTES_MAX - ENVELOPE_BYTES - MESSAGE_BYTES.page;
/** Shorter lists are sent at once, because a digest takes one more round trip. */
const DIGEST_MEMBERS_MIN = 128;
/** Slot that stands for the local member, which may not be in its own list yet. */
const LOCAL_MEMBER = -1;
/** The next page follows as soon as the page before has left. */
const INCOMING_MS_MAX = 60_000;
const INCOMING_MAX = 64;
/** Twice the members of the largest planned cluster. */
export const BUFFERED_UPDATES_MAX = 131_072;
/**
 * Limited because a reply can be a thousand times as long as its request. A node usually gets one
 * request per push-pull interval, and more while nodes join or after a partition.
 */
const REPLIES_PER_SECOND_MAX = 64;
/** Longer than the longest suspicion with the preset `lan`, so that its result is compared. */
const CALM_INTERVALS = 4;
/** Longer than the gossip about a new member takes. */
const UNKNOWN_MS = 5000;

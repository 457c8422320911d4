/**
 * Sends the writes of this node at once to each other member: direct mail (Demers et al. 1987).
 * Values of up to 64 kB and requests for confirmation travel with them.
 *
 * If all members have an open channel, nobody gossips these entries. Otherwise gossip carries them,
 * too: to members in other zones, and around blocked TCP and broken links. Large clusters only
 * gossip. A burst also does without gossip while a channel is being opened, because that member
 * is probably starting, and must not read many copies of each entry.
 */
import { isLive, Alarm, type Peer, type ResourceUsage } from '../../../core/index.ts';
import type { Member } from '../../../membership/contract/events.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import { BURST_MS, Turn } from '../../channel/turn.ts';
import { RELAY_MS } from '../../channel/way.ts';
import { entryWithAge, type EntryRow } from '../table/entry-table.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { StateReplica } from '../store/state-replica.ts';
import type { AntiEntropy } from '../sync/anti-entropy.ts';
import { mailedLengthOf } from '../entries/value.ts';
import { wholeOf } from '../entries/content.ts';
import type { ParcelItem, StateParcel } from '../wire/mail-messages.ts';
import { mailBytesOf, Outbox, OUTBOX_ITEMS_MAX, PAGE_BYTES_MAX } from './outbox.ts';
import type { OutboxItem, Page, Request } from './outbox.ts';
import { LOOP_WRITES_MIN, WriteLoop } from './write-loop.ts';
import { DETECTION_MS, RECENT_ROWS_MAX, RecentMail } from './recent-mail.ts';

/** `unavailable`: gossip is needed, until the channel opens. */
type ChannelState = 'open' | 'opening' | 'unavailable';

interface Receiver {
  readonly peer: Peer;
  /** False in another zone, because mail between zones would undo their savings. */
  readonly isNear: boolean;
  /** For each outbox, the position of the next write to send. */
  readonly positions: number[];
  channel: ChannelState;
  /** Checks for which it stays `opening`. Time would also count the pauses of this node. */
  checksLeft: number;
  /** True from the report that it has missed mail until it has caught up. */
  isReported: boolean;
}

export class EntryMail {
  /** Number of times that a member has not read its mail in time. */
  droppedCount = 0;
  readonly recent: RecentMail;
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #replica: StateReplica;
  readonly #antiEntropy: AntiEntropy;
  /** Own state, then the map: a flood of writes to the map must not delay state. */
  readonly #outboxes = [new Outbox(), new Outbox()] as const;
  /** The other live members, from the first write on. */
  #receivers = new Map<Peer, Receiver>();
  #hasMembersChanged = true;
  /** The worst state of a channel at the last flush. */
  #worst: ChannelState = 'unavailable';
  /** When receivers last got mail that they have not gossiped. */
  #sentForAllMs = -Infinity;
  /** The request that travels with the write that is being made. */
  #next: (Request & { readonly key: string }) | undefined;
  #unsentBytes = 0;
  /** Number of writes since the last timer `MailTurn`. */
  #turnWrites = 0;
  #flushedMs = -Infinity;
  readonly #turnEnd = new Alarm(Timer.MailTurn);
  readonly #turn = new Turn(this.#turnEnd);
  readonly #loop = new WriteLoop();
  readonly #rest = new Alarm(Timer.MailRest);
  readonly #checks = new Alarm(Timer.MailCheck);

  constructor(
    view: FeatureView,
    channels: Channels,
    replica: StateReplica,
    antiEntropy: AntiEntropy,
  ) {
    this.#view = view;
    this.#channels = channels;
    this.#replica = replica;
    this.#antiEntropy = antiEntropy;
    this.recent = new RecentMail(view, replica, antiEntropy);
  }

  resourceUsage(): ResourceUsage {
    const count = this.#outboxes[0].size + this.#outboxes[1].size;
    return { what: 'writes to mail', count, countMax: 4 * OUTBOX_ITEMS_MAX };
  }

  /**
   * Mails a write of this node: the first one of a turn of the event loop at once, the others when
   * they fill a page or the turn ends. Returns false if the write needs gossip.
   */
  send(env: StateEnv, row: EntryRow): boolean {
    if (!this.#isInUse) return false;
    const request = this.#next?.key === row.entry.key ? this.#next : undefined;
    if (request !== undefined) this.#next = undefined;
    this.#add(env, row, request);
    if (!this.#isEnoughFor(++this.#turnWrites) || this.#hasMembersChanged) return false;
    this.recent.add(this.#replica.ownNodeId, row, env.now);
    return true;
  }

  /**
   * Makes a write, and asks members to confirm it. Returns those that get no parcels, or undefined
   * if `write` has returned false.
   */
  request(
    { id: waitId, key }: { readonly id: number; readonly key: string },
    asked: readonly Peer[],
    write: () => boolean,
  ): readonly Peer[] | undefined {
    const isOpen = (peer: Peer): boolean => this.#receivers.get(peer)?.channel === 'open';
    const peers = asked.every(isOpen) ? asked : asked.filter(isOpen);
    const hasRoom = this.#outboxes.every(({ size }) => size < OUTBOX_ITEMS_MAX);
    this.#next = peers.length > 0 && hasRoom ? { waitId, key, peers } : undefined;
    const isPlanned = this.#next !== undefined;
    try {
      if (!write()) return undefined;
      const isMailed = isPlanned && this.#next === undefined;
      return isMailed ? asked.filter((peer) => !peers.includes(peer)) : asked;
    } finally {
      this.#next = undefined;
    }
  }

  /**
   * Sends all writes for which the channels have room.
   *
   * @param urgent the only member that needs them at once. The others get them before any later
   *   message, and within `BURST_MS`.
   */
  flush(env: StateEnv, urgent?: Peer): void {
    if (!this.#hasWrites) return;
    this.#unsentBytes = 0;
    this.#flushedMs = env.now;
    if (this.#hasMembersChanged) this.#listReceivers(env);
    if (!this.#hasWrites) return;
    this.#worst = 'open';
    for (const receiver of this.#receivers.values()) {
      this.#checkChannel(env, receiver);
      if (this.#worst === 'open' || receiver.channel === 'unavailable')
        this.#worst = receiver.channel;
    }
    this.#outboxes.forEach((outbox, index) => {
      if (outbox.size > 0 || outbox.lostEnd > 0) this.#sendPages(env, index, urgent);
    });
    if (urgent !== undefined) this.#rest.set(env, BURST_MS);
    this.removeExpired(env);
  }

  handleTimer(env: StateEnv, timer: number): void {
    if (timer === Timer.MailRest) return this.#sendRest(env);
    if (timer === Timer.MailTurn && this.#extendTurn(env)) return;
    if (timer === Timer.MailTurn) this.#turn.end(env.now, CONFIRMATION_MS);
    else if (this.#checks.handleTimer(env.now))
      for (const receiver of this.#receivers.values()) receiver.checksLeft--;
    if (timer === Timer.MailCheck || this.#hasMembersChanged) this.flush(env);
    else if (this.#unsentBytes > 0) this.flush(env, this.#loop.confirmer);
  }

  handleChannelChange(env: StateEnv, peer: Peer): void {
    const receiver = this.#receivers.get(peer);
    if (receiver === undefined) return;
    const isOpen = this.#channels.statusOf(peer).isOpen;
    if (this.#isBehind(receiver) || isOpen !== (receiver.channel === 'open')) this.flush(env);
  }

  handleMemberChange(env: StateEnv, before: Member | undefined, after: Member | undefined): void {
    if (before !== undefined) {
      this.recent.handleMemberChange(env, before, after);
      const isSame = after?.nodeId === before.nodeId && after.peer === before.peer;
      if (!isSame || !isLive(after.status)) this.#receivers.delete(before.peer);
    }
    this.#hasMembersChanged = true;
    // A new member may have synced before the last writes of this node reached its partner.
    if (this.#hasWrites) this.#turnEnd.set(env, 0);
  }

  /** A leave waits for the mail in channels, but not for that in the outboxes. */
  handleLeave(env: StateEnv): void {
    this.flush(env);
    this.#sendRest(env);
    if ([...this.#receivers.values()].some((one) => this.#isBehind(one))) this.#requestGossip(env);
  }

  /** Drops the writes, too, because the clock of a suspended machine has not aged them. */
  forgetAll(): void {
    this.#clear();
    this.#hasMembersChanged = true;
  }

  /** Drops old writes also if no new ones follow. */
  removeExpired(env: StateEnv): void {
    for (const outbox of this.#outboxes) outbox.dropBefore(env.now - KEEP_MS);
    for (const receiver of this.#receivers.values()) {
      if (this.#isBehind(receiver)) this.#reportIfDropped(env, receiver);
      else receiver.isReported = false;
    }
  }

  get #hasWrites(): boolean {
    return this.#outboxes[0].size + this.#outboxes[1].size > 0;
  }

  get #isInUse(): boolean {
    const { roster, selfSlot } = this.#view;
    return selfSlot >= 0 && roster.live > 1 && roster.live <= MAIL_MEMBERS_MAX;
  }

  /** True if no gossip is needed: all channels are open, or a burst awaits those that open. */
  #isEnoughFor(writes: number): boolean {
    return this.#worst === 'open' || (this.#worst === 'opening' && writes > LOOP_WRITES_MIN);
  }

  #clear(): void {
    this.#receivers.clear();
    for (const outbox of this.#outboxes) outbox.dropBefore(Infinity);
  }

  #add(env: StateEnv, row: EntryRow, request: Request | undefined): void {
    const bytes = mailBytesOf(row);
    this.#outboxes[row.entry.type === 'map' ? 1 : 0].add(row, request);
    this.#unsentBytes += bytes;
    const isFirst = this.#turn.add(env);
    this.#loop.add(env.now, request?.peers);
    if (this.#unsentBytes + bytes > PAGE_BYTES_MAX) this.flush(env);
    else if (isFirst) this.flush(env, this.#loop.confirmer);
  }

  #sendRest(env: StateEnv): void {
    this.#rest.handleTimer(env.now);
    for (const peer of this.#receivers.keys()) this.#channels.flush(env, peer);
  }

  /** A loop of writes yields every few milliseconds. Its turns count as one, to fill pages. */
  #extendTurn(env: StateEnv): boolean {
    const isLoop = this.#turnWrites >= LOOP_WRITES_MIN;
    this.#turnWrites = 0;
    if (!isLoop || env.now >= this.#flushedMs + EXTENDED_MS_MAX) return false;
    this.#turnEnd.handleTimer(env.now);
    this.#turnEnd.set(env, 0);
    return true;
  }

  #listReceivers(env: StateEnv): void {
    const { roster, selfSlot, zones } = this.#view;
    this.#hasMembersChanged = false;
    if (roster.live > MAIL_MEMBERS_MAX) {
      this.#requestGossip(env);
      return this.#clear();
    }
    this.removeExpired(env);
    const before = this.#receivers;
    this.#receivers = new Map();
    for (const slot of roster.slots()) {
      if (slot === selfSlot || !roster.isLive(slot)) continue;
      const { peer } = roster.info(slot)!;
      const positions = this.#outboxes.map((outbox) => outbox.positionOfLast(RECENT_ROWS_MAX));
      const isNear = zones?.isLocal(slot) ?? true;
      this.#receivers.set(peer, {
        peer,
        positions,
        channel: 'opening',
        checksLeft: RELAY_MS / CHECK_MS,
        isReported: false,
        ...before.get(peer),
        isNear,
      });
    }
  }

  /** Opens the channel if there is mail for it, and updates its state. */
  #checkChannel(env: StateEnv, receiver: Receiver): void {
    const { peer, isNear, checksLeft } = receiver;
    const { isOpen } = this.#channels.statusOf(peer);
    if (isNear && !isOpen && this.#isBehind(receiver)) this.#channels.open(env, peer);
    if (isNear && isOpen) {
      receiver.channel = 'open';
    } else if (receiver.channel === 'opening' && isNear && checksLeft > 0) {
      this.#checks.set(env, CHECK_MS);
    } else if (receiver.channel !== 'unavailable') {
      receiver.channel = 'unavailable';
      this.#requestGossip(env);
    }
  }

  #sendPages(env: StateEnv, index: number, urgent: Peer | undefined): void {
    const [outbox, pages] = [this.#outboxes[index]!, new Map<number, Page>()];
    for (const { peer, isNear, positions } of this.#receivers.values()) {
      if (!isNear) continue;
      while (positions[index]! < outbox.end && this.#channels.statusOf(peer).hasRoom) {
        const position = positions[index]!;
        if (position < outbox.lostEnd) this.#antiEntropy.syncWith(env, peer, false);
        const page = pages.getOrInsertComputed(position, () => outbox.pageAt(position));
        positions[index] = page.end;
        if (page.items.length === 0) continue;
        const mail = this.#parcelFor(env, peer, page);
        if (mail.isForAll) this.#sentForAllMs = env.now;
        if (peer === (urgent ?? peer)) this.#channels.send(env, peer, mail);
        else this.#channels.queue(env, peer, mail);
      }
    }
  }

  #parcelFor({ now }: StateEnv, peer: Peer, { groups, items, parcels }: Page): StateParcel {
    const { contents } = this.#replica.table;
    const toItem = ({ request, row }: OutboxItem): ParcelItem => {
      const waitId = request?.peers.includes(peer) === true ? request.waitId : 0;
      const entry = entryWithAge(row, now);
      const content = mailedLengthOf(entry.value) > 0 ? contents.contentOf(entry) : undefined;
      return { entry, waitId, bytes: content && wholeOf(content) };
    };
    const variant = groups.map((peers) => Number(peers.includes(peer))).join('');
    return parcels.getOrInsertComputed(variant, () => ({
      type: 'data-parcel',
      isForAll: this.#isEnoughFor(items.length),
      items: items.map(toItem),
    }));
  }

  #isBehind({ positions }: Receiver): boolean {
    return positions[0]! < this.#outboxes[0].end || positions[1]! < this.#outboxes[1].end;
  }

  #reportIfDropped(env: StateEnv, receiver: Receiver): void {
    const { peer, positions, isNear, isReported } = receiver;
    if (isReported || !isNear || !this.#channels.statusOf(peer).hasOpened) return;
    if (this.#outboxes.every(({ lostEnd }, index) => positions[index]! >= lostEnd)) return;
    const { roster } = this.#view;
    const slot = roster.slotOfPeer(peer);
    if (roster.status(slot) !== 'alive') return; // Membership warns of a suspect member.
    receiver.isReported = true;
    this.droppedCount++;
    env.emit({ type: 'mail-dropped', name: roster.info(slot)!.name });
  }

  /** Asks for gossip, because a member may lack mail of this node. */
  #requestGossip(env: StateEnv): void {
    this.recent.gossip(env, this.#replica.ownNodeId);
    // Receivers have dropped older mail, so asking would only reopen idle connections.
    if (env.now > this.#sentForAllMs + DETECTION_MS) return;
    this.#sentForAllMs = -Infinity;
    for (const { peer } of this.#receivers.values()) {
      if (this.#channels.statusOf(peer).isOpen)
        this.#channels.post(env, peer, { type: 'data-missed' }, 'frequent');
    }
  }
}

/**
 * Largest cluster with mail. A write costs its writer one send for each member, and each member
 * keeps a connection to each writer.
 */
export const MAIL_MEMBERS_MAX = 32;
/** Time for which a slow or new member still gets a write by mail, and not by a sync. */
const KEEP_MS = 10_000;
/** Longest time for which a loop of writes keeps a page open. */
const EXTENDED_MS_MAX = 20;
/** A burst goes on once its writes are confirmed, which usually takes less than this. */
const CONFIRMATION_MS = 20;
/** Interval at which channels are checked that are being opened. */
const CHECK_MS = 250;

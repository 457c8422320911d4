/**
 * Sends the writes of this node at once to each other member: direct mail (Demers et al. 1987).
 *
 * If all members have an open channel, nobody gossips these entries. Otherwise gossip carries them,
 * too: to older releases, to other zones, and around broken links. Large clusters only gossip.
 *
 * If a writer fails or loses a channel, a member may lack its last mail. Then the receivers gossip
 * that mail after all, and sync.
 */
import { coverageMark, type NodeId, type Peer, type ResourceUsage } from '../../../core/index.ts';
import type { Member } from '../../../membership/events.ts';
import { isLive } from '../../../membership/members/member-events.ts';
import type { MembershipView } from '../../../membership/members/membership-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import { BURST_MS } from '../../channel/turn.ts';
import type { EntryRow } from '../entry-table.ts';
import { type StateEnv, Timer } from '../env.ts';
import type { StateReplica } from '../state-replica.ts';
import type { AntiEntropy } from '../sync/anti-entropy.ts';
import type { MailMessage, StateMail } from './messages.ts';
import { Outbox, OUTBOX_WRITES_MAX, PAGE_BYTES_MAX } from './outbox.ts';
import { RECENT_ROWS_MAX, RecentMail } from './recent-mail.ts';

interface Receiver {
  readonly peer: Peer;
  /** False in another zone, because mail between zones would undo their savings. */
  readonly isNear: boolean;
  /** For each outbox, the position of the next write to send. */
  readonly positions: number[];
  /** `new`: its channel is expected to open. `none`: it depends on gossip, until that happens. */
  trust: 'new' | 'open' | 'none';
}

export class EntryMail {
  readonly #view: MembershipView;
  readonly #channels: Channels;
  readonly #replica: StateReplica;
  readonly #antiEntropy: AntiEntropy;
  /** Own state, then the map: a flood of writes to the map must not delay state. */
  readonly #outboxes = [new Outbox(), new Outbox()] as const;
  readonly #recent = new RecentMail();
  /** The other live members, from the first write on. */
  #receivers = new Map<Peer, Receiver>();
  #hasMembersChanged = true;
  /** True if each other member had an open channel at the last flush. */
  #isForAll = false;
  /** True if receivers have mail that they have not gossiped. */
  #hasSentForAll = false;
  #unsentBytes = 0;
  /** Until then, the first write of a turn probably has followers, and waits for them. */
  #burstUntilMs = -Infinity;
  #isTurnStarted = false;
  #isCheckTimerSet = false;

  constructor(
    view: MembershipView,
    channels: Channels,
    replica: StateReplica,
    antiEntropy: AntiEntropy,
  ) {
    this.#view = view;
    this.#channels = channels;
    this.#replica = replica;
    this.#antiEntropy = antiEntropy;
  }

  resourceUsage(): ResourceUsage {
    const count = this.#outboxes[0].size + this.#outboxes[1].size;
    return { what: 'writes to mail', count, countMax: 4 * OUTBOX_WRITES_MAX };
  }

  /**
   * Mails a write of this node: the first one of a turn of the event loop at once, the others when
   * they fill a page or the turn ends. Returns false if the write needs gossip.
   */
  send(env: StateEnv, row: EntryRow): boolean {
    if (!this.#isInUse) return false;
    this.#outboxes[row.entry.type === 'map' ? 1 : 0].add(row);
    this.#unsentBytes += row.bytes;
    const isAlone = !this.#isTurnStarted && env.now >= this.#burstUntilMs;
    if (isAlone || this.#unsentBytes + row.bytes > PAGE_BYTES_MAX) this.flush(env);
    this.#startTurn(env);
    if (!this.#isForAll || this.#hasMembersChanged) return false;
    this.#noteMailed(env, this.#replica.ownNodeId, row);
    return true;
  }

  /** Sends all writes for which the channels have room. */
  flush(env: StateEnv): void {
    if (!this.#hasWrites) return;
    this.#unsentBytes = 0;
    if (this.#hasMembersChanged) this.#listReceivers(env);
    if (!this.#hasWrites) return;
    this.#isForAll = true;
    for (const receiver of this.#receivers.values()) {
      if (!this.#checkChannel(env, receiver)) this.#isForAll = false;
    }
    for (const [index, outbox] of this.#outboxes.entries()) {
      this.#sendPages(env, index, outbox);
      outbox.dropBefore(env.now - KEEP_MS);
    }
  }

  handleMessage(env: StateEnv, from: Peer, message: MailMessage): void {
    const { roster } = this.#view;
    const slot = roster.slotOfPeer(from);
    const writer = roster.info(slot)?.nodeId;
    if (writer === undefined) return;
    if (message.type === 'data-missed') return this.#gossipRecent(env, writer);
    const needsGossip = !message.isForAll || roster.status(slot) !== 'alive';
    for (const entry of message.entries) {
      const result = this.#replica.applyEntry(env, entry, from, needsGossip);
      this.#antiEntropy.handleNews(env, result);
      if (result !== 'new' || needsGossip) continue;
      const row = this.#replica.table.rowOf(entry);
      if (row !== undefined) this.#noteMailed(env, writer, row);
    }
  }

  handleTimer(env: StateEnv, timer: number): void {
    if (timer === Timer.MailTurn) this.#isTurnStarted = false;
    else this.#isCheckTimerSet = false;
    if (this.#unsentBytes > 0) this.#burstUntilMs = env.now + BURST_MS;
    if (timer === Timer.MailCheck || this.#unsentBytes > 0 || this.#hasMembersChanged) {
      this.flush(env);
    }
  }

  handleChannelChange(env: StateEnv, peer: Peer): void {
    const receiver = this.#receivers.get(peer);
    if (receiver === undefined) return;
    const isOpen = this.#channels.isOpen(peer);
    if (this.#isBehind(receiver) || isOpen !== (receiver.trust === 'open')) this.flush(env);
  }

  handleMemberChange(env: StateEnv, before: Member | undefined, after: Member | undefined): void {
    const isSame = before?.nodeId === after?.nodeId;
    if (before !== undefined && (!isSame || after?.status !== 'alive')) {
      this.#gossipRecent(env, before.nodeId);
    }
    const hasEnded = !isSame || after?.peer !== before?.peer || !isLive(after!.status);
    if (before !== undefined && hasEnded) this.#receivers.delete(before.peer);
    this.#hasMembersChanged = true;
    // A new member may have synced before the last writes of this node reached its partner.
    if (this.#hasWrites) this.#startTurn(env);
  }

  /** Drops the writes, too, because the clock of a suspended machine has not aged them. */
  forgetAll(): void {
    this.#clear();
    this.#hasMembersChanged = true;
  }

  /** Drops old writes also if no new ones follow. */
  removeExpired(env: StateEnv): void {
    for (const outbox of this.#outboxes) outbox.dropBefore(env.now - KEEP_MS);
  }

  get #hasWrites(): boolean {
    return this.#outboxes.some(({ size }) => size > 0);
  }

  get #isInUse(): boolean {
    const { config, roster, selfSlot } = this.#view;
    return config.channels && selfSlot >= 0 && roster.live > 1 && roster.live <= MAIL_MEMBERS_MAX;
  }

  #clear(): void {
    this.#receivers.clear();
    for (const outbox of this.#outboxes) outbox.dropBefore(Infinity);
  }

  #startTurn(env: StateEnv): void {
    if (!this.#isTurnStarted) env.after(0, Timer.MailTurn);
    this.#isTurnStarted = true;
  }

  #listReceivers(env: StateEnv): void {
    const { roster, selfSlot, zones } = this.#view;
    this.#hasMembersChanged = false;
    if (roster.live > MAIL_MEMBERS_MAX) {
      this.#reportMissed(env);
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
      this.#receivers.set(peer, { peer, positions, trust: 'new', ...before.get(peer), isNear });
    }
  }

  /** Opens the channel if there is mail for it. Returns true if it is open. */
  #checkChannel(env: StateEnv, receiver: Receiver): boolean {
    const { peer, isNear } = receiver;
    if (isNear && this.#channels.isOpen(peer)) {
      receiver.trust = 'open';
      return true;
    }
    if (isNear && this.#isBehind(receiver)) this.#channels.open(env, peer);
    if (receiver.trust === 'none') return false;
    if (receiver.trust === 'new' && isNear && this.#channels.isOpening(peer, env.now)) {
      if (!this.#isCheckTimerSet) env.after(CHECK_MS, Timer.MailCheck);
      this.#isCheckTimerSet = true;
    } else {
      receiver.trust = 'none';
      this.#reportMissed(env);
    }
    return false;
  }

  #sendPages(env: StateEnv, index: number, outbox: Outbox): void {
    // Receivers at the same position share a message.
    const pages = new Map<number, { readonly mail: StateMail; readonly end: number }>();
    for (const { peer, isNear, positions } of this.#receivers.values()) {
      if (!isNear) continue;
      while (positions[index]! < outbox.end && this.#channels.hasRoom(peer)) {
        const position = positions[index]!;
        if (position < outbox.lostEnd) this.#antiEntropy.syncWith(env, peer, false);
        let page = pages.get(position);
        if (page === undefined) {
          const { entries, end } = outbox.pageAt(position, env.now);
          page = { mail: { type: 'data-mail', isForAll: this.#isForAll, entries }, end };
          pages.set(position, page);
        }
        positions[index] = page.end;
        this.#hasSentForAll ||= this.#isForAll;
        if (page.mail.entries.length > 0) this.#channels.send(env, peer, page.mail);
      }
    }
  }

  #isBehind({ positions }: Receiver): boolean {
    return this.#outboxes.some(({ end }, index) => positions[index]! < end);
  }

  #noteMailed(env: StateEnv, writer: NodeId, row: EntryRow): void {
    this.#recent.add(writer, row, env.now);
    this.#antiEntropy.noteMail();
  }

  /** Asks for gossip, because a member may lack mail of this node. */
  #reportMissed(env: StateEnv): void {
    this.#gossipRecent(env, this.#replica.ownNodeId);
    if (!this.#hasSentForAll) return;
    this.#hasSentForAll = false;
    for (const { peer } of this.#receivers.values()) {
      if (this.#channels.isOpen(peer)) this.#channels.send(env, peer, { type: 'data-missed' });
    }
  }

  #gossipRecent(env: StateEnv, writer: NodeId): void {
    const rows = this.#recent.take(writer, env.now);
    if (rows.length === 0) return;
    coverageMark('mail-gossiped');
    for (const row of rows) this.#replica.broadcast.enqueue(env, row);
    this.#antiEntropy.syncNow(env);
  }
}

/**
 * Largest cluster with mail. A write costs its writer one send for each member, and each member
 * keeps a connection to each writer.
 */
export const MAIL_MEMBERS_MAX = 32;
/** Time for which a slow or new member still gets a write by mail, and not by a sync. */
const KEEP_MS = 10_000;
/** Interval at which channels are checked that are being opened. */
const CHECK_MS = 250;

/**
 * The protocol level and lifecycle phase of this node, and of the members it talks to.
 *
 * Announcements are exchanged in a join, and sent to those who need to know of a change. They are
 * not gossiped and may be lost, so whoever waits for one must `ask`. No lock depends on them.
 */
import { BoundedMap, type Book, type NodeId, type Peer } from '../../core/index.ts';
import type { FeatureHooks, MembershipEnv } from '../contract/env.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { Ack } from '../wire/messages.ts';
import { ANNOUNCEMENT_SEQ, announcementIn, encodeAnnouncement } from '../wire/announcement.ts';
import { PHASES, PROTOCOL_LEVEL, type Announcement } from '../wire/announcement.ts';

/** The level of the previous release, 0.6. A member below it is reported as outdated. */
export const SUPPORTED_LEVEL_MIN = 2;

interface PhasedNode {
  readonly book: Book;
  readonly features: FeatureHooks | undefined;
  readonly roster: MemberTable;
  readonly self: { readonly firstJoinedMs: number | undefined };
}

export class Phases {
  /** True while the first sync of this node is running. */
  isSyncing = false;
  isLeaving = false;
  /** Grows whenever a member announces something new. */
  version = 0;
  readonly #node: PhasedNode;
  /** By instance, so a restarted member starts as unknown. Created on first use. */
  #known: BoundedMap<NodeId, Announcement> | undefined;
  /** Outdated instances that haven't been reported yet. Created on first use. */
  #unreported: BoundedMap<NodeId, true> | undefined;

  constructor(node: PhasedNode) {
    this.#node = node;
  }

  get own(): Announcement {
    const hasData = this.#node.self.firstJoinedMs !== undefined && !this.isSyncing;
    const phase = this.isLeaving ? 'leaving' : hasData ? 'ready' : 'syncing';
    return { level: PROTOCOL_LEVEL, phase, hasData };
  }

  /** Undefined if the member has announced nothing to this node. */
  of(peer: Peer): Announcement | undefined {
    return this.#known?.get(this.#node.book.nodeIdOf(peer));
  }

  isLeavingPeer(peer: Peer): boolean {
    return this.of(peer)?.phase === 'leaving';
  }

  levelOf(peer: Peer): number {
    return this.of(peer)?.level ?? 0;
  }

  /** Sends this node's announcement to a member. */
  tell(env: MembershipEnv, to: Peer): void {
    env.send(to, this.message());
  }

  /** Like `tell`, and the member replies with its own. */
  ask(env: MembershipEnv, to: Peer): void {
    env.send(to, this.message(true));
  }

  /** Handles an ack that carries an announcement. */
  handleAck(env: MembershipEnv, from: Peer, seq: number): void {
    this.apply(env, from, announcementIn(seq)!);
    if (seq % 2 === 1) this.tell(env, from);
  }

  /** Ignores a late or repeated announcement. Pass `name` if the sender may not be listed yet. */
  apply(env: MembershipEnv, from: Peer, announcement: Announcement, name?: string): void {
    const before = this.of(from);
    if (before === undefined && announcement.level < SUPPORTED_LEVEL_MIN)
      (this.#unreported ??= new BoundedMap(KNOWN_MAX)).set(this.#node.book.nodeIdOf(from), true);
    this.reportOutdated(env, from, name);
    const after = before === undefined ? announcement : latest(before, announcement);
    if (before !== undefined && encodeAnnouncement(before) === encodeAnnouncement(after)) return;
    (this.#known ??= new BoundedMap(KNOWN_MAX)).setNewest(this.#node.book.nodeIdOf(from), after);
    this.version++;
    // Two members that leave together must not count on each other to keep their data.
    if (this.isLeaving && after.phase === 'leaving' && before?.phase !== 'leaving')
      this.tell(env, from);
    this.#node.features?.handlePhaseChange(env, from, after);
  }

  /**
   * Reports an instance that announced an unsupported level, once its name is known. A seed
   * announces itself before it sends the member list that has its name.
   */
  reportOutdated(env: MembershipEnv, peer: Peer, name?: string): void {
    if (this.#unreported === undefined) return;
    const { book, roster } = this.#node;
    name ??= roster.info(roster.slotOfPeer(peer))?.name;
    if (name !== undefined && this.#unreported.delete(book.nodeIdOf(peer)))
      env.emit({ type: 'member-outdated', name });
  }

  forget(nodeId: NodeId): void {
    this.#known?.delete(nodeId);
    this.#unreported?.delete(nodeId);
  }

  /** The ack that carries this node's announcement. */
  message(wantsReply = false): Ack {
    const seq = ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement(this.own) + Number(wantsReply);
    return { type: 'ack', seq, updates: [] };
  }
}

function latest(a: Announcement, b: Announcement): Announcement {
  return {
    level: Math.max(a.level, b.level),
    phase: PHASES.indexOf(a.phase) > PHASES.indexOf(b.phase) ? a.phase : b.phase,
    hasData: a.hasData || b.hasData,
  };
}

/** The largest burst of joins. A member that is dropped counts as unknown again. */
const KNOWN_MAX = 4096;

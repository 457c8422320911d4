/**
 * A burst of joins at a seed. Each joining node gets a member list without the later ones.
 *
 * Gossip about so many members would take the CPU time that the other joins need. So the nodes hold
 * their gossip, and the seed sends each one its missing members when the burst has ended.
 */
import { coverageMark, type Address, type NodeId, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../env.ts';
import type { MembershipView } from '../members/membership-view.ts';
import type { PushPullState } from '../messages.ts';
import { Timer } from '../timers.ts';
import type { PushPull } from '../dissemination/push-pull.ts';

/** Precedes the member list in a burst. Versions without bursts read it as any other page. */
export const BURST_NOTICE: PushPullState = {
  type: 'page',
  updates: [],
  last: false,
  wantsReply: false,
};

export function isBurstNotice({ last, updates }: PushPullState): boolean {
  return !last && updates.length === 0;
}

/** Has no `Peer`, because its route is not kept. */
interface Receiver {
  readonly address: Address;
  readonly nodeId: NodeId;
  /** Index of the first accepted node that its list may lack. */
  readonly missingFrom: number;
}

export class JoinBurst {
  readonly #view: MembershipView;
  readonly #pushPull: PushPull;
  readonly #startMs: number;
  readonly #lateTimersAtStart: number;
  /** Last time with an open join request. */
  #lastMs: number;
  /** Nodes accepted in quick succession, oldest first. */
  readonly #accepted: Receiver[] = [];
  /** Number of accepted nodes before the first one that has not announced itself. */
  #announced = 0;
  /** Nodes that still lack members. Undefined until the burst has ended. */
  #unserved: Receiver[] | undefined;
  /** False while the joins are too few for a burst. */
  #isActive = false;

  constructor(view: MembershipView, pushPull: PushPull, now: number) {
    this.#view = view;
    this.#pushPull = pushPull;
    this.#startMs = now;
    this.#lateTimersAtStart = view.broadcasts.lateTimers;
    this.#lastMs = now;
  }

  /** True if nothing is left to do, so that the next join starts another burst. */
  isOver(now: number): boolean {
    if (this.#isActive) return this.#unserved?.length === 0;
    const isOverloaded = this.#view.broadcasts.lateTimers > this.#lateTimersAtStart;
    return now - this.#startMs > (isOverloaded ? OVERLOADED_START_MS_MAX : START_MS_MAX);
  }

  /** Call it before a node gets the member list. Returns true if the rest follows later. */
  add(env: MembershipEnv, node: Peer, pendingJoins: number): boolean {
    if (this.#unserved !== undefined || this.#accepted.length >= NODES_MAX) return false;
    this.#lastMs = env.now;
    this.#accepted.push(this.#receiverAt(node, this.#countAnnounced()));
    if (!this.#isActive && this.#accepted.length + pendingJoins >= NODES_MIN) {
      coverageMark('join-burst');
      this.#isActive = true;
      env.after(CHECK_MS, Timer.JoinBurst);
    }
    return this.#isActive;
  }

  handleTimer(env: MembershipEnv, pendingJoins: number): void {
    if (pendingJoins > 0) this.#lastMs = env.now;
    if (this.#unserved !== undefined || this.#hasEnded(env.now)) this.#sendMissingMembers(env);
    if (!this.isOver(env.now)) env.after(CHECK_MS, Timer.JoinBurst);
  }

  #hasEnded(now: number): boolean {
    const calmMs = this.#countAnnounced() === this.#accepted.length ? CALM_MS : ANNOUNCE_MS_MAX;
    return now - this.#lastMs >= calmMs || now - this.#startMs >= DURATION_MS_MAX;
  }

  #sendMissingMembers(env: MembershipEnv): void {
    const { book, streamSender } = this.#view;
    const slots = this.#accepted.map((node) => this.#slotOf(node));
    this.#unserved ??= [...this.#accepted, ...this.#olderMembers(new Set(slots))];
    for (const { address, nodeId, missingFrom } of this.#unserved.splice(0, SENDS_AT_ONCE)) {
      const to = book.peer(address, nodeId);
      const missing = slots.slice(missingFrom).filter((slot) => slot >= 0);
      // The last page of these would end a list that is still on its way.
      if (!streamSender.isSending(to, 'page')) this.#pushPull.sendUpdates(env, to, missing, false);
    }
  }

  /** Returns none if they are far more than the new ones, because gossip is enough then. */
  #olderMembers(newSlots: ReadonlySet<number>): Receiver[] {
    const { roster, selfSlot } = this.#view;
    if (newSlots.size < roster.live * NEW_SHARE_MIN) return [];
    return [...roster.slots()]
      .filter((slot) => slot !== selfSlot && roster.isLive(slot) && !newSlots.has(slot))
      .map((slot) => this.#receiverAt(roster.info(slot)!.peer, 0));
  }

  #countAnnounced(): number {
    for (; this.#announced < this.#accepted.length; this.#announced++) {
      if (this.#slotOf(this.#accepted[this.#announced]!) < 0) break;
    }
    return this.#announced;
  }

  #receiverAt(peer: Peer, missingFrom: number): Receiver {
    const { book } = this.#view;
    return { address: book.addressOf(peer), nodeId: book.nodeIdOf(peer), missingFrom };
  }

  #slotOf({ address, nodeId }: Receiver): number {
    return this.#view.roster.slotOfPeer(this.#view.book.peer(address, nodeId));
  }
}

/** The updates of fewer nodes fit into one packet. */
const NODES_MIN = 32;
/** Time for so many joins. Slower ones leave enough CPU time for gossip. */
const START_MS_MAX = 1000;
/** The same if the seed's timers are late: the joins are then slow because CPU time is short. */
const OVERLOADED_START_MS_MAX = 4000;
const NEW_SHARE_MIN = 1 / 4;
/** Later nodes join as they do without a burst. */
const NODES_MAX = 4096;
/** Time without a join that ends a burst. */
const CALM_MS = 300;
/** The same while an accepted node has not announced itself. */
const ANNOUNCE_MS_MAX = 2000;
const DURATION_MS_MAX = 10_000;
const CHECK_MS = 50;
/** Each needs a connection, and a node may have only 512. */
const SENDS_AT_ONCE = 128;
/** A joining node waits for the longest burst, and for the sends after it. */
export const BURST_WAIT_MS_MAX = DURATION_MS_MAX + (NODES_MAX / SENDS_AT_ONCE) * CHECK_MS;

/**
 * Gets the member list to the nodes that this seed has accepted.
 *
 * A busy seed shares that work: it sends a `referral` instead of the list. The new node downloads
 * the list of the member named there, and sends the seed a `join-digest` of what it has. The seed
 * replies with the rest. So a join ends with all that the seed knows, even if that member is behind
 * or dead.
 *
 * The rest mostly consists of those who joined during the download. To keep it short, only a few
 * referrals are open at a time.
 */
import { BoundedMap, coverageMark, RateLimit } from '../../core/index.ts';
import type { NodeId, Peer } from '../../core/index.ts';
import { difference } from '../dissemination/digest.ts';
import { sendEntries, sendList } from '../dissemination/list-pages.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { isGuest } from '../members/guest.ts';
import type { MemberList } from '../list/member-list.ts';
import { maySlowDown } from '../contract/pace.ts';
import { Timer } from '../contract/timers.ts';
import { BURSTS_LEVEL } from '../wire/announcement.ts';
import type { JoinDigest } from '../wire/digest-codec.ts';
import { Newcomers } from './newcomers.ts';

export class ListServer {
  readonly #list: MemberList;
  readonly #budget = new RateLimit(ENTRIES_PER_SECOND);
  readonly newcomers: Newcomers;
  /** Nodes waiting for a referral, oldest first. */
  readonly #waiting = new Set<Peer>();
  /** Nodes whose `join-digest` is still to come. */
  readonly #referred = new BoundedMap<NodeId, true>(NEWCOMERS_MAX);
  /** Number of referrals that may be sent now. */
  #room = WINDOW;
  #isTimerSet = false;

  constructor(list: MemberList) {
    this.#list = list;
    this.newcomers = new Newcomers(list);
  }

  serve(env: MembershipEnv, newcomer: Peer): void {
    if (this.#waiting.has(newcomer)) return;
    const { config, phases, roster, selfSlot } = this.#list;
    const isLarge = selfSlot >= 0 && maySlowDown(config, roster.live);
    const isBusy =
      isLarge && (roster.size > ENTRIES_MAX || !this.#budget.allow(env.now, roster.size));
    if (!isBusy || phases.levelOf(newcomer) < BURSTS_LEVEL) return this.#sendList(env, newcomer);
    if (this.#waiting.size < NEWCOMERS_MAX && env.keep(newcomer)) this.#waiting.add(newcomer);
    this.#referWaiting(env);
  }

  handleJoinDigest(env: MembershipEnv, from: Peer, { hashes }: JoinDigest): void {
    if (!this.#referred.delete(this.#list.book.nodeIdOf(from))) return;
    const { ours } = difference(this.#list.roster, hashes);
    sendEntries(env, this.#list, from, ours, { onDone: (later) => this.#finish(later, from) });
    this.#room = Math.min(WINDOW, this.#room + 1);
    this.#referWaiting(env);
  }

  /** Widens the window, so that slow links and dead nodes can't hold up the others. */
  handleTimer(env: MembershipEnv): void {
    this.#isTimerSet = false;
    this.#room = WINDOW;
    this.#referWaiting(env);
  }

  #referWaiting(env: MembershipEnv): void {
    for (const newcomer of this.#waiting) {
      if (this.#room === 0) break;
      this.#waiting.delete(newcomer);
      this.#refer(env, newcomer);
      env.forget(newcomer);
    }
    if (this.#waiting.size === 0 || this.#isTimerSet) return;
    this.#isTimerSet = true;
    env.after(WIDEN_MS, Timer.Referrals);
  }

  #refer(env: MembershipEnv, newcomer: Peer): void {
    const { book, roster } = this.#list;
    const usable = (slots: readonly number[]): number[] =>
      slots.filter((slot) => this.#canServe(slot, newcomer));
    // Those who have just joined have the most recent lists.
    let slots = usable(this.newcomers.peers(env.now).map((peer) => roster.slotOfPeer(peer))).slice(
      -WINDOW,
    );
    if (slots.length < CANDIDATES) slots = usable(this.#list.pickNear(CANDIDATES, env.random));
    if (slots.length === 0) return this.#sendList(env, newcomer);
    coverageMark('referral');
    const { nodeId, peer } = roster.info(slots[env.random.below(slots.length)]!)!;
    const referral = { type: 'referral', address: book.addressOf(peer), nodeId } as const;
    env.sendReliably(newcomer, referral, this.#list.nextSeq(), 'bulk');
    this.#referred.set(book.nodeIdOf(newcomer), true);
    this.#room--;
  }

  #canServe(slot: number, newcomer: Peer): boolean {
    const { roster } = this.#list;
    const info = roster.info(slot);
    if (info === undefined || info.peer === newcomer || roster.status(slot) !== 'alive')
      return false;
    return info.streams === 'yes' && !isGuest(info) && !this.#list.phases.isLeavingPeer(info.peer);
  }

  #sendList(env: MembershipEnv, to: Peer): void {
    sendList(env, this.#list, to, { onDone: (later) => this.#finish(later, to) });
  }

  #finish(env: MembershipEnv, newcomer: Peer): void {
    this.newcomers.add(env, newcomer);
    this.#list.features?.syncWith(env, newcomer, true);
  }
}

/** About 250 kB/s with typical tags. */
const ENTRIES_PER_SECOND = 1000;
/** A longer list is always referred, so that a node with several seeds downloads it only once. */
const ENTRIES_MAX = 4000;
/** Open referrals at first. In a data centre, that allows hundreds of joins a second. */
const WINDOW = 16;
/** Even with 100 ms round trips, a thousand nodes then wait for about three seconds. */
const WIDEN_MS = 200;
/** Fewer members would each get too many referrals. */
const CANDIDATES = 4;
/** Four times the open join requests. Further nodes repeat theirs. */
const NEWCOMERS_MAX = 4096;

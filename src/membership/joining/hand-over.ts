/**
 * Hands the data of a leaving node over, before it announces that it leaves. Until then it is a
 * live member: others keep their links to it and fetch from it.
 *
 * One other member is asked again and again what it has, and gets what it lacks. Earlier copies do
 * not count, because their members may have failed or left since.
 */
import { ROUNDING_MS } from '../../core/index.ts';
import type { MemberInfo } from '../members/member-info.ts';
import type { FeatureHandOver, MembershipEnv } from '../contract/env.ts';
import type { Undelivered } from '../contract/events.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { isGuest } from '../members/guest.ts';
import { Timer } from '../contract/timers.ts';
import type { JoinServer } from './join-server.ts';
import { keepsCopies } from './keeps-copies.ts';

export class HandOver {
  readonly #view: MembershipView;
  readonly #joinServer: JoinServer;
  readonly #startMs: number;
  readonly #endMs: number;
  #features: readonly FeatureHandOver[] = [];
  #successorSlot = -1;
  #nextSuccessorMs = 0;
  #nextPollMs = -Infinity;
  #rounds = 0;
  /** Rounds since a message arrived. Counted instead of time, because this node may be paused. */
  #silentRounds = 0;
  #messagesReceived: number;

  constructor(env: MembershipEnv, view: MembershipView, joinServer: JoinServer, timeoutMs: number) {
    this.#view = view;
    this.#joinServer = joinServer;
    this.#startMs = env.now;
    this.#endMs = env.now + timeoutMs;
    this.#messagesReceived = view.messagesReceived;
    view.candidates?.requestList(env);
    this.#chooseSuccessor(env);
  }

  /** True if there is no other live member. */
  get isAlone(): boolean {
    const { roster, selfSlot } = this.#view;
    return selfSlot < 0 || roster.live === (roster.isLive(selfSlot) ? 1 : 0);
  }

  /** The member that gets the data. */
  get successor(): MemberInfo | undefined {
    return this.#view.roster.info(this.#successorSlot);
  }

  /** The members that are still in their first sync, if no member that stays can serve them. */
  get dependents(): MemberInfo[] {
    const { phases, self } = this.#view;
    const isSource = phases.own.hasData && this.#features.some((each) => each.servesNewcomers);
    if (!isSource || isGuest(self.info)) return [];
    const staying = [...this.#view.liveMembers()].filter(
      (info) => !isGuest(info) && !this.#view.phases.isLeavingPeer(info.peer),
    );
    const isSyncing = ({ peer }: MemberInfo): boolean => phases.of(peer)?.phase === 'syncing';
    return staying.every(isSyncing) ? staying : [];
  }

  /** True while there are dependents. Polls them, and sets `LeaveTimeout` for the next call. */
  awaitsDependents(env: MembershipEnv): boolean {
    const dependents = env.now < this.#endMs ? this.dependents : [];
    if (dependents.length === 0) return false;
    if (env.now < this.#nextPollMs - ROUNDING_MS) return true;
    for (const { peer } of dependents) this.#view.phases.ask(env, peer);
    this.#nextPollMs = env.now + DEPENDENTS_MS;
    env.after(DEPENDENTS_MS, Timer.LeaveTimeout);
    return true;
  }

  /** True if others have everything, or if there is no use in waiting. */
  isOver({ now }: MembershipEnv): boolean {
    const { messagesReceived } = this.#view;
    if (now >= this.#endMs) return true;
    if (this.isAlone && this.#awaitsNewcomer(now)) return false;
    if (messagesReceived !== this.#messagesReceived) {
      this.#messagesReceived = messagesReceived;
      this.#silentRounds = 0;
    }
    const hasNobody =
      (this.isAlone && !this.#expectsMember) || this.#silentRounds >= SILENT_ROUNDS_MAX;
    if (this.#isSuccessorLeaving && !hasNobody) return false;
    return this.#features.every((each) => (hasNobody && !each.needsNoMember) || each.isDone());
  }

  /** Sends the next questions. Returns the delay until the following ones. */
  sendRound(env: MembershipEnv): number {
    if (env.now >= this.#nextSuccessorMs || this.#isSuccessorLost) this.#chooseSuccessor(env);
    const { successor } = this;
    if (successor !== undefined) this.#view.phases.ask(env, successor.peer);
    for (const feature of this.#features) {
      if (successor !== undefined && !feature.isDone()) feature.sendTo(env, successor.peer);
    }
    this.#silentRounds++;
    const delayMs = Math.min(ROUND_MS * (1 << Math.min(this.#rounds++, 8)), ROUND_MS_MAX);
    return Math.min(delayMs, this.#endMs - env.now);
  }

  /** Undefined if other members have everything. */
  undelivered(env: MembershipEnv): Undelivered | undefined {
    if (this.isAlone) this.#startFeatures(env); // Members that received data have left since.
    const parts = this.#features.map((feature) => feature.undelivered());
    const all: Undelivered = Object.assign({ ...NOTHING }, ...parts);
    const isEmpty = !all.tags && all.events + all.state.length + all.map.length === 0;
    return isEmpty ? undefined : all;
  }

  /** A node that has just been sent the member list is only listed a round trip later. */
  #awaitsNewcomer(now: number): boolean {
    const newcomers = this.#joinServer.lists?.newcomers(now) ?? [];
    return newcomers.some((peer) => this.#view.infoOf(peer) === undefined);
  }

  /** True if a process is missing, or may have started since discovery has shown its list. */
  get #expectsMember(): boolean {
    const { candidates } = this.#view;
    if (candidates === undefined) return false;
    const { listedMs, missing } = candidates;
    const isListOld = listedMs > -Infinity && listedMs <= this.#startMs;
    return missing.length > 0 || (isListOld && this.#rounds < LIST_ROUNDS);
  }

  get #isSuccessorLost(): boolean {
    return !this.#view.roster.isLive(this.#successorSlot) || this.#isSuccessorLeaving;
  }

  /** True if the successor has turned out to be leaving, and another process may stay. */
  get #isSuccessorLeaving(): boolean {
    const peer = this.successor?.peer;
    if (peer === undefined || !this.#view.phases.isLeavingPeer(peer)) return false;
    return this.#expectsMember || !keepsCopies(this.#view, peer);
  }

  #chooseSuccessor(env: MembershipEnv): void {
    // A successor that is gone may have been the only member with the data.
    if (this.#isSuccessorLost) this.#startFeatures(env);
    this.#successorSlot = this.#pickSuccessor(env);
    this.#nextSuccessorMs = env.now + SUCCESSOR_MS;
  }

  /** Prefers a member that stays, because two that leave would only swap their data. */
  #pickSuccessor({ random }: MembershipEnv): number {
    const { roster, selfSlot } = this.#view;
    const stays = (slot: number): boolean => keepsCopies(this.#view, roster.info(slot)!.peer);
    const slot = this.#view.pickReachable(random);
    if (slot < 0 || stays(slot)) return slot;
    return roster.pickSome(roster.live, random, selfSlot, slot).find(stays) ?? slot;
  }

  #startFeatures(env: MembershipEnv): void {
    this.#features = this.#view.features?.startHandOver(env) ?? [];
  }
}

const NOTHING: Undelivered = { events: 0, tags: false, state: [], map: [] };
/** Two round trips in a data centre. */
const ROUND_MS = 20;
const ROUND_MS_MAX = 500;
const DEPENDENTS_MS = 100;
/** 300 ms, in which discovery reads its list again and waiting requests to join are answered. */
const LIST_ROUNDS = 5;
/** Then another member is asked, because this one may be overloaded. */
const SUCCESSOR_MS = 2000;
/** Two seconds after the start, four seconds later. Then no member can be reached. */
const SILENT_ROUNDS_MAX = 8;

/**
 * One census: an outage costs as much as one event if the survivors are counted, instead of the
 * lost being accused one by one.
 *
 * 1. At first, every member is *absent*. Nobody gossips about an absent member, or asks helpers.
 * 2. Each node adds itself to a Bloom filter, and every member that it hears from. It also checks
 *    its successors (`census-walk.ts`). In each round, random pairs merge their filters.
 * 3. Each node lists the absent members as suspect, and later as dead, and tells nobody. Both steps
 *    wait until nobody has been found for two rounds, here and at two members that confirm it.
 *    Members that join meanwhile change the filter too, but delay nothing.
 *
 * | state        | this node                                    | then                 |
 * | ------------ | -------------------------------------------- | -------------------- |
 * | `counting`   | collects signs of life                       | `suspecting`, `void` |
 * | `suspecting` | goes on, and lists the absent as suspect     | `decided`, `void`    |
 * | `decided`    | lists them as dead, and answers latecomers   |                      |
 * | `void`       | has handed them back to SWIM, and tells that |                      |
 *
 * Bits are only ever added, so no message can make a member absent.
 */
import { coverageMark, hashText, RateLimit, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { encodeSignal } from '../wire/census-codec.ts';
import type {
  CensusId,
  CensusMessage,
  CensusPage,
  CensusSignal,
  CensusSummary,
} from '../wire/census-codec.ts';
import { Absentees } from './absentees.ts';
import { CensusWalk, OBSERVERS } from './census-walk.ts';
import { PresenceFilter } from './presence-filter.ts';

export class Census {
  readonly id: CensusId;
  state: 'counting' | 'suspecting' | 'decided' | 'void' = 'counting';
  readonly absentees: Absentees;
  /** Time until it gives up, and for which its result is kept afterwards. */
  readonly limitMs: number;
  readonly #view: MembershipView;
  readonly #filter: PresenceFilter;
  readonly #walk: CensusWalk;
  /** The shortest suspicion timeout. */
  readonly #timeoutMs: number;
  readonly #pageLimit = new RateLimit(PAGE_REPLIES_PER_SECOND);
  #round = 0;
  /** The planned length of the rounds so far, so that a pause adds nothing. */
  #elapsedMs = 0;
  /** The filter's version at the last round. */
  #readVersion = 0;
  /** Rounds since an absent member was last found. */
  #quietRounds = 0;
  /** The settled members that this node has compared with since, and the pages still to come. */
  readonly #confirming = new Map<Peer, number>();

  constructor(view: MembershipView, { number, size }: CensusId) {
    this.id = { number, size };
    this.#view = view;
    this.#filter = new PresenceFilter(size);
    this.absentees = new Absentees(view);
    this.#walk = new CensusWalk(view, this.id, (slot) => this.#hasFound(slot));
    this.#timeoutMs = view.suspicions.minMs;
    this.limitMs = 2 * this.#timeoutMs;
  }

  get isRunning(): boolean {
    return this.state === 'counting' || this.state === 'suspecting';
  }

  start(env: MembershipEnv): void {
    coverageMark('census');
    this.noteAlive(this.#view.selfSlot);
    this.#flood(env, 'start');
    this.#walk.advance(env, this.#round);
  }

  noteAlive(slot: number): void {
    if (!this.absentees.isPresent(slot) && this.#view.roster.isLive(slot))
      this.#filter.add(this.#hashOf(slot));
  }

  /** @param plannedMs the time since the last round, had its timer fired on time */
  handleRound(env: MembershipEnv, plannedMs: number): void {
    const { config, selfSlot } = this.#view;
    this.#round++;
    this.#elapsedMs += plannedMs;
    this.#readFilter(env);
    const walk = selfSlot < 0 ? 'hopeless' : this.#walk.advance(env, this.#round);
    // Counted in rounds, so that it doesn't give up sooner in an overload.
    const isOverdue = (this.#round - SUSPECT_ROUND) * config.gossipIntervalMs > this.limitMs;
    if (walk === 'hopeless' || isOverdue) return this.#void(env);
    if (walk !== 'complete' || !this.#isDue) return this.#ask(env, 1);
    if (this.#isConfirmed) this.#takeStep(env);
    else this.#ask(env, config.gossipFanout);
  }

  handleMessage(env: MembershipEnv, from: Peer, message: CensusMessage | CensusSignal): void {
    if (message.type === 'void') return this.#void(env);
    if (this.state === 'void') return env.send(from, encodeSignal(this.id, 'void'));
    const slot = this.#view.roster.slotOfPeer(from);
    this.noteAlive(slot);
    switch (message.type) {
      case 'start':
        return;
      case 'call':
        return env.send(from, encodeSignal(this.id, 'present'));
      case 'present':
        return this.#walk.noteAnswer(slot, this.#round);
      case 'ask':
        return env.send(from, this.#summary);
      case 'census-summary':
        return this.#compare(env, from, message);
      case 'census-page':
        return this.#merge(env, from, message);
    }
  }

  get #summary(): CensusSummary {
    const isSettled = !this.isRunning || this.#quietRounds >= QUIET_ROUNDS;
    return { type: 'census-summary', ...this.id, isSettled, checksums: this.#filter.checksums };
  }

  #compare(env: MembershipEnv, from: Peer, { checksums, isSettled }: CensusSummary): void {
    const own = this.#filter.checksums;
    const differing = [...own.keys()].filter((index) => own[index] !== checksums[index]);
    if (differing.length > 0 && !this.#pageLimit.allow(env.now)) return;
    for (const index of differing) this.#sendPage(env, from, index, true);
    if (!isSettled || !this.isRunning || !this.#isDue || !this.#view.isOtherMember(from)) return;
    // Much gossip has gone to the lost, so this node may have missed that a member has left.
    if (this.state === 'counting' && this.#confirming.size === 0)
      this.#view.bursts?.compareWith(env, from);
    this.#confirming.set(from, differing.length);
  }

  #merge(env: MembershipEnv, from: Peer, { bits, index, wantsReply }: CensusPage): void {
    this.#filter.merge(index, bits);
    const pages = this.#confirming.get(from) ?? 0;
    if (wantsReply) this.#sendPage(env, from, index, false);
    else if (pages > 0) this.#confirming.set(from, pages - 1);
  }

  #readFilter(env: MembershipEnv): void {
    const hasChanged = this.#readVersion !== this.#filter.version;
    this.#readVersion = this.#filter.version;
    this.#quietRounds++;
    if (!hasChanged || !this.absentees.findPresent(env, (slot) => this.#hasFound(slot))) return;
    this.#quietRounds = 0;
    this.#confirming.clear();
  }

  get #isDue(): boolean {
    if (this.#quietRounds < QUIET_ROUNDS || this.#round < SUSPECT_ROUND) return false;
    const { present, size } = this.absentees;
    if (size === 0 && present.length > 0) return true; // Everyone has been found.
    const { lostAfterMs, probeTimeoutMs } = this.#view.config;
    // A sign of life needs about that much longer to arrive than an ack of a final probe does.
    const verdictMs = Math.min(lostAfterMs || Infinity, this.#timeoutMs + probeTimeoutMs);
    return this.state === 'counting' || this.#elapsedMs >= verdictMs;
  }

  get #isConfirmed(): boolean {
    const { absentees } = this;
    const wanted = Math.max(OBSERVERS, this.#view.config.accusers) - 1;
    const needed = Math.max(1, Math.min(wanted, absentees.present.length));
    const confirmed = [...this.#confirming.values()].filter((pages) => pages === 0).length;
    return absentees.size === 0 || confirmed >= needed;
  }

  #takeStep(env: MembershipEnv): void {
    this.#confirming.clear();
    if (this.state === 'counting') {
      this.state = 'suspecting';
      return this.absentees.suspect(env);
    }
    this.state = 'decided';
    this.absentees.declareDead(env, this.#elapsedMs < this.#timeoutMs);
  }

  #void(env: MembershipEnv): void {
    if (!this.isRunning) return;
    coverageMark('census-void');
    this.state = 'void';
    this.#flood(env, 'void');
    this.absentees.releaseAll(env);
  }

  /** Ignores zones, like every message of a census, because their relays may be among the lost. */
  #flood(env: MembershipEnv, signal: 'start' | 'void'): void {
    const { config, roster, selfSlot } = this.#view;
    for (const slot of roster.pickSome(2 * config.gossipFanout, env.random, selfSlot))
      env.send(roster.info(slot)!.peer, encodeSignal(this.id, signal));
  }

  /** An absent member is tried too, because it has the most to add if it's back. */
  #ask(env: MembershipEnv, count: number): void {
    const { roster, selfSlot } = this.#view;
    const slots = roster.pickSome(count, env.random, selfSlot);
    const substitutes = slots.map((slot) => this.absentees.substitute(slot, env.random));
    for (const slot of new Set([...slots, ...substitutes]))
      env.send(roster.info(slot)!.peer, encodeSignal(this.id, 'ask'));
  }

  #sendPage(env: MembershipEnv, to: Peer, index: number, wantsReply: boolean): void {
    const bits = this.#filter.pages[index]!;
    env.send(to, { type: 'census-page', ...this.id, index, wantsReply, bits });
  }

  #hasFound(slot: number): boolean {
    return this.#filter.has(this.#hashOf(slot));
  }

  #hashOf(slot: number): number {
    return hashText(this.#view.roster.info(slot)!.nodeId, this.id.number);
  }
}

/** 1.6 s by default. The walk has reached its limit by then. */
const SUSPECT_ROUND = 8;
const QUIET_ROUNDS = 2;
/** Several times the average. Limited because a reply is far longer than its request. */
const PAGE_REPLIES_PER_SECOND = 32;

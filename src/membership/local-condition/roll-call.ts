/**
 * A roll call is a reachability check: it finds out if this node reaches a majority of the members.
 *
 * A broken path fails the probes of both its ends, so accusations cannot show which end has the
 * fault. A majority can: each healthy member reaches one, and no member of a cut-off minority does.
 *
 * A roll call pings the members in rounds, for one period at most. It ends as soon as a majority
 * has answered enough of the rounds.
 */
import { coverageMark, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { Timer } from '../contract/timers.ts';
import { ROLL_CALL_SEQ } from '../wire/sequence-numbers.ts';

const PING = { type: 'ping', seq: ROLL_CALL_SEQ, updates: [] } as const;

/** Roll calls that have failed in a row. */
export interface Outage {
  /** Number of live members at its start. */
  readonly live: number;
  /** True if it has lasted so long that others may have declared this node dead. */
  readonly isLong: boolean;
  /** True if no member has answered the last roll call. */
  readonly isAlone: boolean;
}

interface Call {
  /** The same members in each repetition, also those that this node has declared dead since. */
  readonly acks: Map<Peer, number>;
  /** Number of members that must answer. */
  readonly quorum: number;
  readonly live: number;
  /** Time from which a failure makes the outage long. */
  readonly longAtMs: number;
  rounds: number;
  /** Members that didn't answer at all in the previous repetition. */
  silent: ReadonlySet<Peer>;
  /** True while only the first few members have been pinged. */
  isSpotCheck: boolean;
}

export class RollCall {
  readonly #view: MembershipView;
  #call: Call | undefined;
  #restsUntilMs = -Infinity;
  /** Time at which a majority has last answered. */
  passedMs = -Infinity;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** True if timers are so late that missing acks prove nothing, and pings add to the load. */
  get isOverloaded(): boolean {
    return this.#view.condition.ownLagFactor > 1;
  }

  /**
   * Starts a roll call, unless one runs or has just ended.
   *
   * @param live number of live members, with those that this node may have lost in an outage
   */
  start(env: MembershipEnv, live: number): void {
    const { config, roster, selfSlot, suspicions } = this.#view;
    if (this.#call !== undefined || env.now < this.#restsUntilMs) return;
    coverageMark('roll-call');
    const slots = roster.pickSome(CALLED_MAX, env.random, selfSlot);
    this.#call = {
      acks: new Map(slots.map((slot) => [roster.info(slot)!.peer, 0])),
      // This node counts, too. Exactly half is enough, because then no side is a minority.
      quorum: live - 1 > CALLED_MAX ? SAMPLE_QUORUM : Math.ceil(live / 2) - 1,
      live,
      // The probe that has caused this call began a period ago.
      longAtMs: env.now - config.probeIntervalMs + suspicions.minMs,
      rounds: 0,
      silent: new Set(),
      isSpotCheck: live - 1 > CALLED_MAX,
    };
    if (this.#call.isSpotCheck) this.#sendSpotCheck(env, this.#call);
    else this.#sendRound(env, this.#call);
  }

  handleAck(from: Peer): void {
    const count = this.#call?.acks.get(from);
    if (count !== undefined) this.#call?.acks.set(from, count + 1);
  }

  /** Returns the outage if the roll call has failed. It is repeated until the outage is long. */
  handleTimer(env: MembershipEnv): Outage | undefined {
    const call = this.#call!;
    const hasPassed = call.isSpotCheck ? passesSpotCheck(call) : call.rounds > 0 && hasQuorum(call);
    call.isSpotCheck = false;
    if (hasPassed) this.#pass(env.now);
    else if (this.isOverloaded) this.#rest(env.now, REST_PERIODS);
    else if (call.rounds < ROUNDS) this.#sendRound(env, call);
    else return this.#fail(env, call);
    return undefined;
  }

  #pass(now: number): void {
    this.passedMs = now;
    this.#rest(now, REST_PERIODS);
  }

  #fail(env: MembershipEnv, call: Call): Outage {
    coverageMark('roll-call-failed');
    const isLong = env.now >= call.longAtMs;
    call.rounds = 0;
    call.silent = new Set([...call.acks.keys()].filter((peer) => call.acks.get(peer) === 0));
    if (isLong) this.#rest(env.now, OUTAGE_REST_PERIODS);
    else env.after(this.#view.config.probeIntervalMs, Timer.RollCall);
    return {
      live: call.live,
      isLong,
      isAlone: call.silent.size === call.acks.size,
    };
  }

  #sendSpotCheck(env: MembershipEnv, { acks }: Call): void {
    for (const peer of [...acks.keys()].slice(0, SPOT_CHECKED)) env.send(peer, PING);
    env.after(this.#view.config.probeTimeoutMs, Timer.RollCall);
  }

  #sendRound(env: MembershipEnv, call: Call): void {
    const { config, roster } = this.#view;
    if (call.rounds++ === 0) for (const peer of call.acks.keys()) call.acks.set(peer, 0);
    for (const [peer, count] of call.acks) {
      // Across a partition, all further pings would be wasted.
      const isGivenUp =
        count === 0 && call.rounds > (call.silent.has(peer) ? RETRIED_ROUNDS : ACKS);
      const isAsked = count < ACKS && !isGivenUp && roster.slotOfPeer(peer) >= 0;
      if (isAsked) env.send(peer, PING);
    }
    const awaitsAcks = call.rounds === 1 || call.rounds === ROUNDS;
    env.after(config.probeIntervalMs * (awaitsAcks ? WAIT_SHARE : ROUND_SHARE), Timer.RollCall);
  }

  #rest(now: number, periods: number): void {
    this.#call = undefined;
    this.#restsUntilMs = now + periods * this.#view.config.probeIntervalMs;
  }
}

function passesSpotCheck({ acks }: Call): boolean {
  return [...acks.values()].filter((count) => count > 0).length >= SPOT_CHECK_QUORUM;
}

function hasQuorum({ acks, quorum, rounds }: Call): boolean {
  let reached = 0;
  for (const count of acks.values()) if (count >= rounds * ANSWERED_SHARE) reached++;
  return reached >= quorum;
}

/** At 5 % loss, about one healthy member in a million answers too few of them. */
const ROUNDS = 12;
/** A node that loses 30 % of its packets completes more round trips, one that loses 50 % fewer. */
const ANSWERED_SHARE = 0.4;
/** Acks that a member needs. It gets as many pings even without an ack, as it may be slow. */
const ACKS = Math.ceil(ROUNDS * ANSWERED_SHARE);
/** Pings to a member that was silent in the previous repetition, unless it answers one. */
const RETRIED_ROUNDS = 2;
/** Shares of the period: after the first and the last round, and after each other one. */
const WAIT_SHARE = 0.25;
const ROUND_SHARE = 0.05;
/** Larger clusters are judged by a sample of this size. */
const CALLED_MAX = 128;
/** A third of the sample. If half of all members answer, one sample in 20,000 has fewer. */
const SAMPLE_QUORUM = 42;
/** A smaller sample comes first, because all members call at once in a partition or a merge. */
const SPOT_CHECKED = 24;
/** A node passes 92 % of the time if half the members answer, and 0.03 % if a tenth do. */
const SPOT_CHECK_QUORUM = 9;
/** Bounds the pings of a healthy node that a broken one accuses all the time. */
const REST_PERIODS = 2;
/** More failed roll calls would tell nothing new. */
const OUTAGE_REST_PERIODS = 20;

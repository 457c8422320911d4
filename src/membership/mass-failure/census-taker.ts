/**
 * Decides which census this node takes part in, and runs its rounds.
 *
 * Many nodes start one at about the same time, mostly with the same id, and the greatest id wins.
 * No member can keep failure detection waiting: a running census is replaced only a few times, and
 * after a void one this node leaves its members to SWIM for a while.
 */
import { coverageMark, type Peer, type Random } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { maySlowDown } from '../contract/pace.ts';
import { Timer } from '../contract/timers.ts';
import { hasOnlyTimeouts } from '../members/accusation.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import {
  compareCensuses,
  decodeSignal,
  encodeSignal,
  isQuestion,
  numberAfter,
} from '../wire/census-codec.ts';
import type { Carrier, CensusId, CensusMessage, CensusSignal } from '../wire/census-codec.ts';
import { Census } from './census.ts';
import { OUTAGE_MIN } from './merge.ts';
import { sizeFor } from './presence-filter.ts';

export class CensusTaker {
  readonly #view: MembershipView;
  /** The running census, or the last one while it's kept. */
  #census: Census | undefined;
  /** Number of running censuses that were replaced since the last one ended. */
  #replacements = 0;
  /** Only later suspicions start a census. */
  #endMs = -Infinity;
  /** Until then, this node starts no census, and has no absent members in that of another. */
  #distrustUntilMs = -Infinity;
  #timer = { number: 0, delayMs: 0 };

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** A census needs a host that can dial, and options that allow TCP checks and shortcuts. */
  isOn(env: MembershipEnv): boolean {
    const { adaptivePace, streamProbe } = this.#view.config;
    return adaptivePace && streamProbe && env.dial !== undefined;
  }

  isAbsent(slot: number): boolean {
    return this.#census?.absentees.has(slot) === true;
  }

  substitute(slot: number, random: Random): number {
    return this.#census?.absentees.substitute(slot, random) ?? slot;
  }

  startIfNeeded(env: MembershipEnv): void {
    const { config, progress, roster, suspicions } = this.#view;
    if (suspicions.size < OUTAGE_MIN || !maySlowDown(config, roster.live)) return;
    if (this.#census?.isRunning || env.now < this.#distrustUntilMs || !this.isOn(env)) return;
    // Suspicions that came with the member list belong to a census that the others have begun.
    const fromMs = Math.max(this.#endMs, progress.joined?.now ?? Infinity);
    const timeouts = suspicions.entries().filter(([slot, { sinceMs, update }]) => {
      const isNew = sinceMs > fromMs && update.accusers.length > 0;
      return isNew && hasOnlyTimeouts(update.accusers) && this.#view.isSilenceTelling(slot);
    });
    if (timeouts.drop(OUTAGE_MIN - 1).next().done === true) return;
    const number = this.#census === undefined ? 0 : numberAfter(this.#census.id);
    this.#start(env, { number, size: sizeFor(roster.live) });
  }

  /** Call it for the sender of every message. */
  noteSender(from: Peer): void {
    if (this.#census?.isRunning) this.#census.noteAlive(this.#view.roster.slotOfPeer(from));
  }

  /** The member's kernel has accepted or refused a connection. */
  handleDialAnswer(slot: number): void {
    this.#census?.noteAlive(slot);
  }

  /** A finished census notes it too, or a latecomer would find the member absent. */
  noteArrival(slot: number): void {
    this.#census?.absentees.unmark(slot);
    if (this.#view.roster.status(slot) === 'alive') this.#census?.noteAlive(slot);
  }

  handleSignal(env: MembershipEnv, from: Peer, carrier: Carrier): void {
    const signal = decodeSignal(carrier);
    if (signal !== undefined) this.handleMessage(env, from, signal);
  }

  handleMessage(env: MembershipEnv, from: Peer, message: CensusMessage | CensusSignal): void {
    if (!this.isOn(env) || this.#view.selfSlot < 0 || !this.#view.infoOf(from)) return;
    if (message.type !== 'void' && this.#mayJoin(from, message)) this.#start(env, message);
    const census = this.#census;
    const order = census === undefined ? 1 : compareCensuses(message, census.id);
    if (order === 0)
      return this.#run(env, census!, () => census!.handleMessage(env, from, message));
    // Silence would make this node absent in the sender's census.
    if (isQuestion(message.type) && this.#view.roster.isLivePeer(from))
      env.send(from, order < 0 ? encodeSignal(census!.id, 'start') : encodeSignal(message, 'void'));
  }

  handleTimer(env: MembershipEnv, number: number): void {
    const census = this.#census;
    if (census === undefined || number !== this.#timer.number) return;
    if (!census.isRunning) return void (this.#census = undefined);
    this.#run(env, census, () => census.handleRound(env, this.#timer.delayMs));
    if (census.isRunning) this.#setTimer(env, this.#roundMs);
  }

  /** Only this node's own delay counts, because packet loss makes replies late too. */
  get #roundMs(): number {
    const { condition, config } = this.#view;
    const ms = config.gossipIntervalMs;
    return Math.min(condition.stretch(ms), ms * condition.ownLagFactor);
  }

  #mayJoin(from: Peer, id: CensusId): boolean {
    const [census, { roster }] = [this.#census, this.#view];
    if (!roster.isLivePeer(from) || id.size > sizeFor(SIZE_FACTOR * roster.live)) return false;
    if (census === undefined) return true;
    // A member with a longer list must not undo what the others have found.
    if (census.state === 'suspecting' && id.number === census.id.number) return false;
    const isSpent = census.isRunning && this.#replacements === REPLACEMENTS_MAX;
    return compareCensuses(id, census.id) > 0 && !isSpent;
  }

  #start(env: MembershipEnv, id: CensusId): void {
    const [before, census] = [this.#census, new Census(this.#view, id)];
    this.#census = census;
    this.#replacements = before?.isRunning ? this.#replacements + 1 : 0;
    if (env.now >= this.#distrustUntilMs) census.absentees.markAll();
    if (before?.isRunning) {
      coverageMark('census-replaced');
      for (const slot of this.#view.suspicions.keys())
        if (!this.isAbsent(slot)) before.absentees.release(env, slot);
    }
    census.start(env);
    this.#setTimer(env, this.#view.config.gossipIntervalMs * (0.5 + env.random.float()));
  }

  /** Lets the census take a step, which may end it. */
  #run(env: MembershipEnv, census: Census, step: () => void): void {
    const wasRunning = census.isRunning;
    step();
    if (census.isRunning || !wasRunning) return;
    this.#endMs = env.now;
    if (census.state === 'void' && env.now >= this.#distrustUntilMs)
      this.#distrustUntilMs = env.now + DISTRUST_PERIODS * this.#view.config.probeIntervalMs;
    this.#setTimer(env, census.limitMs);
  }

  #setTimer(env: MembershipEnv, delayMs: number): void {
    this.#timer = { number: (this.#timer.number + 1) & 0xffff, delayMs };
    env.after(delayMs, Timer.Census, this.#timer.number);
  }
}

/** Nodes that start together differ in their last number, or in the size of their lists. */
const REPLACEMENTS_MAX = 3;
/** A larger filter would only cost traffic. Allows for a list that lacks half of the members. */
const SIZE_FACTOR = 2;
/** Longer than SWIM needs for an outage. A rolling upgrade would void the next census, too. */
const DISTRUST_PERIODS = 60;

/**
 * Suspected members, with accusers and deadlines. `probing/suspicion-timeout.ts` computes how long
 * a suspicion lasts, and `probing/suspicion-timeout-handler.ts` handles its end.
 */
import { hasConclusiveAccusers, suspicionTimeoutMinMs, suspicionTimeoutMs } from './suspicion.ts';
import type { SuspicionOptions } from './suspicion.ts';
import { changedUpdate, NO_ACCUSERS, type MemberUpdate } from '../members/member-info.ts';
import { hasOnlyTimeouts, mergeAccusations } from '../members/accusation.ts';
import {
  PartitionDetector,
  RejectingFirewallDetector,
} from '../mass-failure/mass-failure-detector.ts';
import { MemberTimers } from './member-timers.ts';
import { qualityOf } from '../members/quality.ts';
import type { MemberInterner } from '../members/member-interner.ts';
import type { MemberTable } from '../members/member-table.ts';
import { invariantBroken, coverageMark } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { SharedConfig } from '../contract/process-shared-data.ts';
import { Timer } from '../contract/timers.ts';

export interface Suspicion {
  update: MemberUpdate;
  readonly sinceMs: number;
  deadlineMs: number;
  /** Number of messages received when this node sent the final probe; undefined before that. */
  receivedAtFinalProbe: number | undefined;
  /** The same at the start of the suspicion. */
  readonly receivedAtStart: number;
  /** True if nothing was received from the start, or the previous one, until the final probe. */
  followsSilence: boolean;
  /** Number of times that the ping of the final probe was repeated. */
  repeatedPings: number;
  /** True if another member reported the death. */
  isReportedDead: boolean;
  /** True if the member has closed a watch of this node, and then refused enough accusers. */
  followsClose: boolean;
  /** True if the deadline has passed, and only accusers are missing. */
  awaitsAccusers: boolean;
  /** Latest time to which the death is postponed because this node may be cut off. */
  postponedUntilMs: number | undefined;
  /** Time added to the deadline, to let other members send the final probe. */
  deferredMs: number;
}

/** Open suspicions by slot. */
export class Suspicions extends Map<number, Suspicion> {
  readonly timeouts = new MemberTimers(Timer.SuspicionTimeout);
  readonly finalProbes = new MemberTimers(Timer.FinalProbe);
  /** Start of the latest suspicion of a sound member. */
  latestMs = -Infinity;
  readonly #config: SharedConfig;
  readonly #roster: MemberTable;
  readonly #interner: MemberInterner;
  readonly #options: SuspicionOptions;
  readonly #accusersMax: number;
  readonly #partition: PartitionDetector;
  readonly #firewallDetector: RejectingFirewallDetector | undefined;
  /** Most live members at the start of a suspicion, since none was open. */
  #liveMax = 0;
  /** Time of the latest refutation by another member. */
  #latestRefutationMs = -Infinity;
  /** Time of the last refutation of each alive member, by slot. */
  #refutedAtMs: Map<number, number> | undefined;

  constructor(config: SharedConfig, roster: MemberTable, interner: MemberInterner) {
    super();
    this.#config = config;
    this.#roster = roster;
    this.#interner = interner;
    this.#partition = new PartitionDetector(config);
    this.#firewallDetector = config.massRefusal ? new RejectingFirewallDetector() : undefined;
    this.#accusersMax = Math.max(
      config.confirmations + 1,
      CONCLUSIVE_ACCUSERS_KEPT,
      config.accusers,
    );
    this.#options = {
      intervalMs: config.probeIntervalMs,
      alpha: config.suspicionAlpha,
      beta: config.dynamicSuspicion ? config.suspicionBeta : 1,
      confirmations: config.dynamicSuspicion ? config.confirmations : 0,
      refusal: config.refusal,
    };
  }

  /**
   * Number of live members without other suspected ones: after a crash of many, only few members
   * can still confirm a suspicion.
   */
  get live(): number {
    return this.#roster.live - Math.max(0, this.size - 1);
  }

  /** Shortest suspicion by timeouts alone. */
  get minMs(): number {
    return suspicionTimeoutMinMs(this.#options, this.live);
  }

  /** True if the suspicion is too young for any node to have declared a death by timeouts alone. */
  isRecent(slot: number, now: number): boolean {
    const sinceMs = this.get(slot)?.sinceMs ?? now;
    return now - sinceMs < this.minMs / 2;
  }

  /** True if another member has refuted lately, so some member has a fault that comes and goes. */
  areDoubtful(now: number): boolean {
    return now - this.#latestRefutationMs < DOUBT_PERIODS * this.#config.probeIntervalMs;
  }

  /**
   * True if the member timed out together with many others, so it's probably behind a partition.
   * Checking each of them as thoroughly as a single suspect would overload the remaining members.
   */
  isPartitioned(slot: number): boolean {
    const suspicion = this.get(slot);
    if (suspicion === undefined || !this.#partition.wasSeenSince(suspicion.sinceMs)) return false;
    const { accusers } = suspicion.update;
    return accusers.length > 0 && hasOnlyTimeouts(accusers);
  }

  /** True if more accusers wouldn't shorten the suspicion. */
  isConfirmed(slot: number): boolean {
    return this.get(slot)?.update.accusers.length === this.#accusersMax;
  }

  /** Delays the final probe and the deadline. A reported death still ends the suspicion. */
  defer(env: MembershipEnv, slot: number, suspicion: Suspicion, delayMs: number): void {
    coverageMark('final-probe-deferred');
    const endMs = suspicion.sinceMs + this.durationMs(env.now, suspicion.update);
    suspicion.deferredMs = Math.max(0, env.now - endMs) + delayMs;
    suspicion.deadlineMs = Infinity;
    this.#setDeadline(env, slot, suspicion);
  }

  /** Does not wait for suspected members, because their accusations may not arrive. */
  lacksAccusers({ update }: Suspicion): boolean {
    const count = Math.max(1, update.accusers.length); // A reported death had at least one.
    return count < Math.min(this.#config.accusers, this.#roster.live - this.size);
  }

  hasJustRefuted(slot: number, now: number): boolean {
    const sinceMs = now - (this.#refutedAtMs?.get(slot) ?? -Infinity);
    return sinceMs < HOLD_DOWN_PERIODS * this.#config.probeIntervalMs;
  }

  /**
   * Call it after each change of another member. Ends its suspicion, and may start one.
   *
   * @param wasAccused true if the same instance was suspect or dead before
   * @param received number of messages received so far
   */
  handleChange(
    env: MembershipEnv,
    slot: number,
    update: MemberUpdate,
    wasAccused: boolean,
    received: number,
  ): void {
    if (wasAccused && update.status === 'alive' && (!this.has(slot) || this.isConfirmed(slot))) {
      this.#partition.noteComeback(env.now);
    }
    this.delete(slot);
    if (update.status !== 'alive') this.#refutedAtMs?.delete(slot);
    if (update.status === 'suspect') this.#start(env, slot, update, received);
    else if (update.status === 'alive' && (wasAccused || qualityOf(update.info) === 'unsound')) {
      this.#latestRefutationMs = env.now;
      (this.#refutedAtMs ??= new Map()).set(slot, env.now);
    }
  }

  /** Checks a reported death soon, instead of waiting for the whole suspicion timeout again. */
  handleReportedDeath(env: MembershipEnv, slot: number): void {
    const suspicion = this.get(slot);
    if (suspicion === undefined || suspicion.isReportedDead) return;
    suspicion.isReportedDead = true;
    this.#setDeadline(env, slot, suspicion);
  }

  /** Ends a suspicion soon, if enough accusers were refused. Call it after an orderly close. */
  shorten(env: MembershipEnv, slot: number, durationMs: number): void {
    const suspicion = this.get(slot);
    const deadlineMs = env.now + durationMs;
    if (suspicion === undefined || deadlineMs >= suspicion.deadlineMs) return;
    if (!hasConclusiveAccusers(suspicion.update.accusers, this.live)) return;
    coverageMark('crash-evident');
    suspicion.followsClose = true;
    suspicion.deadlineMs = deadlineMs;
    suspicion.receivedAtFinalProbe = undefined;
    this.timeouts.set(env, slot, deadlineMs);
    if (this.#config.lastQuestion) this.finalProbes.set(env, slot, env.now);
  }

  /**
   * Shortens suspicions, because fewer members can confirm them now. Ignores small differences,
   * because each change needs new timers.
   */
  updateDeadlines(env: MembershipEnv): void {
    if (this.size < 2 || this.live > this.#liveMax * UNCHANGED_SHARE) return;
    for (const [slot, suspicion] of this) {
      const endMs = suspicion.sinceMs + this.durationMs(env.now, suspicion.update);
      const isMuchSooner = endMs - env.now < (suspicion.deadlineMs - env.now) * SHORTENED_SHARE;
      if (isMuchSooner && suspicion.deferredMs === 0) this.#setDeadline(env, slot, suspicion);
    }
  }

  /** Merges accusers into an open suspicion. Returns the update to broadcast, if one is due. */
  addAccusers(env: MembershipEnv, slot: number, update: MemberUpdate): MemberUpdate | undefined {
    const suspicion = this.get(slot);
    if (suspicion === undefined || suspicion.update === update) return undefined;
    const before = suspicion.update;
    const accusers = mergeAccusations(before.accusers, update.accusers, this.#accusersMax);
    if (accusers === before.accusers) return undefined;
    coverageMark('confirmation');
    // Keeps the known info: an accuser must not change the address of the member.
    const isComplete = accusers === update.accusers && update.info === before.info;
    suspicion.update = isComplete
      ? update
      : this.#interner.internUpdate(changedUpdate(before, { accusers }));
    const isSooner = this.#setDeadline(env, slot, suspicion);
    // Replacing one accuser by another of equal weight is not worth a broadcast.
    return isSooner || accusers.length > before.accusers.length ? suspicion.update : undefined;
  }

  /** Drops accusers above this node's limit. Other nodes may have a larger K. */
  limitAccusers(update: MemberUpdate): MemberUpdate {
    if (update.accusers.length <= this.#accusersMax) return update;
    const accusers = mergeAccusations(NO_ACCUSERS, update.accusers, this.#accusersMax);
    return changedUpdate(update, { accusers });
  }

  /** Duration of a suspicion with these accusers at the present cluster size. */
  durationMs(now: number, { accusers, info }: MemberUpdate): number {
    const isDoubted = this.#options.refusal && this.isFirewallSuspected(now);
    const options = isDoubted ? { ...this.#options, refusal: false } : this.#options;
    return suspicionTimeoutMs(options, this.live, accusers, qualityOf(info));
  }

  /** True if so many members refuse connections that a refusal proves nothing. */
  isFirewallSuspected(now: number): boolean {
    return this.#firewallDetector?.isFirewallSuspected(now, this.#roster) ?? false;
  }

  #start(env: MembershipEnv, slot: number, update: MemberUpdate, receivedAtStart: number): void {
    const suspicion: Suspicion = {
      update,
      sinceMs: env.now,
      deadlineMs: Infinity,
      receivedAtFinalProbe: undefined,
      receivedAtStart,
      followsSilence: false,
      repeatedPings: 0,
      isReportedDead: false,
      followsClose: false,
      awaitsAccusers: false,
      postponedUntilMs: undefined,
      deferredMs: 0,
    };
    this.#liveMax = Math.max(this.size === 0 ? 0 : this.#liveMax, this.#roster.live);
    this.set(slot, suspicion);
    this.#partition.noteSuspects(env.now, this.size, this.#roster.live);
    if (qualityOf(update.info) === 'sound') this.latestMs = env.now;
    this.#setDeadline(env, slot, suspicion);
  }

  /** Moves the deadline earlier, never later. Returns true if it moved. */
  #setDeadline(env: MembershipEnv, slot: number, suspicion: Suspicion): boolean {
    const { accusers } = suspicion.update;
    if (accusers.length > this.#accusersMax) invariantBroken('more accusers than are kept');
    if (suspicion.receivedAtFinalProbe !== undefined) return false; // It has time to answer.
    const { lastQuestion, probeTimeoutMs } = this.#config;
    if (accusers.some(({ met }) => met === 'refused'))
      this.#firewallDetector?.noteRefusal(slot, env.now);
    const soonestMs = env.now + (lastQuestion ? probeTimeoutMs : 0);
    const durationMs = Math.min(
      this.durationMs(env.now, suspicion.update) + suspicion.deferredMs,
      suspicion.isReportedDead ? this.#options.intervalMs : Infinity,
    );
    const endMs = Math.max(soonestMs, suspicion.sinceMs + durationMs);
    const deadlineMs = this.isPartitioned(slot) ? this.#partition.batched(endMs) : endMs;
    if (deadlineMs >= suspicion.deadlineMs) return false;
    suspicion.deadlineMs = deadlineMs;
    this.timeouts.set(env, slot, deadlineMs);
    if (lastQuestion) this.finalProbes.set(env, slot, deadlineMs - probeTimeoutMs);
    return true;
  }
}

/** Three accusers by refusal shorten a suspicion, also if K is smaller. */
const CONCLUSIVE_ACCUSERS_KEPT = 3;
/** A third of the shortest stable time, so that a lasting fault keeps its member unsound. */
const HOLD_DOWN_PERIODS = 20;
/** Two minutes by default, as long as a node counts its own refutations. */
const DOUBT_PERIODS = 120;
/** A suspicion is shortened a few times at most, also if hundreds of members fail at once. */
const SHORTENED_SHARE = 0.75;
/** With more of the members left, a suspicion would be at most a few percent shorter. */
const UNCHANGED_SHARE = 0.95;

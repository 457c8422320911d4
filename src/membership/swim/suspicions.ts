/**
 * SWIM's suspicion mechanism (section 4.2). A suspicion starts when a member is listed as suspect,
 * gets shorter with each confirmation, and ends with a refutation or, at its deadline, a death.
 */
import { coverageMark, invariantBroken, ROUNDING_MS } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MemberList } from '../list/member-list.ts';
import { mergeAccusations } from '../members/accusation.ts';
import { changedUpdate, NO_ACCUSERS, type MemberUpdate } from '../members/member-info.ts';
import { qualityOf } from '../members/quality.ts';
import type { Advisers } from './advisers.ts';
import { MemberTimers } from './member-timers.ts';
import { CONCLUSIVE_ACCUSERS, Suspicion, type SuspicionOptions } from './suspicion.ts';
import { suspicionTimeoutMinMs, suspicionTimeoutMs } from './suspicion.ts';

type View = MemberList &
  Advisers & { declareDead(env: MembershipEnv, suspect: MemberUpdate): void };

/** Open suspicions by slot. */
export class Suspicions extends Map<number, Suspicion> {
  readonly #timeouts = new MemberTimers(Timer.SuspicionTimeout);
  readonly finalProbes = new MemberTimers(Timer.FinalProbe);
  /** Start of the latest suspicion of a sound member. */
  latestMs = -Infinity;
  readonly #view: View;
  readonly #options: SuspicionOptions;
  readonly #accusersMax: number;

  constructor(view: View) {
    super();
    const { config } = view;
    this.#view = view;
    this.#accusersMax = Math.max(config.confirmations + 1, CONCLUSIVE_ACCUSERS, config.accusers);
    this.#options = {
      intervalMs: config.probeIntervalMs,
      alpha: config.suspicionAlpha,
      beta: config.dynamicSuspicion ? config.suspicionBeta : 1,
      confirmations: config.dynamicSuspicion ? config.confirmations : 0,
      refusal: config.refusal,
    };
  }

  // The life of a suspicion.

  start(env: MembershipEnv, slot: number, update: MemberUpdate): void {
    const suspicion = new Suspicion(update, env.now, this.#view.receivedCount);
    this.set(slot, suspicion);
    const { massFailure } = this.#view;
    massFailure.noteSuspicion();
    if (update.accusers.length === 0 && massFailure.census.isAbsent(slot)) suspicion.state = 'held';
    if (qualityOf(update.info) === 'sound') this.latestMs = env.now;
    this.advanceDeadline(env, slot, suspicion);
  }

  /** Adds the accusers in `update`. Returns the update to broadcast, if that is worthwhile. */
  confirm(env: MembershipEnv, slot: number, update: MemberUpdate): MemberUpdate | undefined {
    const suspicion = this.get(slot);
    if (suspicion === undefined || suspicion.update === update) return undefined;
    const before = suspicion.update;
    const accusers = mergeAccusations(before.accusers, update.accusers, this.#accusersMax);
    if (accusers === before.accusers) return undefined;
    coverageMark('confirmation');
    // Keeps the known info: an accuser must not change the member's address.
    const isComplete = accusers === update.accusers && update.info === before.info;
    suspicion.update = isComplete
      ? update
      : this.#view.interner.internUpdate(changedUpdate(before, { accusers }));
    suspicion.timeoutLive = -1;
    if (suspicion.state === 'held') suspicion.state = 'open';
    const isSooner = this.advanceDeadline(env, slot, suspicion);
    // Replacing one accuser by another of equal weight is not worth a broadcast.
    return isSooner || accusers.length > before.accusers.length ? suspicion.update : undefined;
  }

  /** Declares the member dead at the deadline, unless there is a reason to wait. */
  handleTimeout(env: MembershipEnv, slot: number): void {
    const suspicion = this.get(slot);
    if (!this.#timeouts.isDue(env, slot, suspicion?.deadlineMs ?? -Infinity)) return;
    if (suspicion === undefined) return;
    const delayMs =
      this.#view.condition.postponeDeath(env, suspicion) ||
      this.#waitForFullTimeout(env, suspicion) ||
      this.#waitForAccusers(env, slot, suspicion);
    if (delayMs === 0) return this.#view.declareDead(env, suspicion.update);
    this.#setDeadline(env, slot, suspicion, env.now + delayMs);
  }

  // Changes of the deadline.

  /** Recomputes the deadline, but never moves it later. Returns true if it moved. */
  advanceDeadline(env: MembershipEnv, slot: number, suspicion: Suspicion): boolean {
    const { config, crashes, massFailure } = this.#view;
    const { accusers } = suspicion.update;
    if (accusers.length > this.#accusersMax) invariantBroken('more accusers than are kept');
    if (suspicion.state !== 'open') return false; // A probed member has time to answer.
    crashes.noteAccusers(env.now, slot, accusers);
    const { lastQuestion: hasFinalProbe, probeIntervalMs, probeTimeoutMs } = config;
    const soonestMs = env.now + (hasFinalProbe ? probeTimeoutMs : 0);
    // If many members have only stalled, all their refutations have to spread at once.
    const graceMs = massFailure.isOneOfMany(slot) ? probeTimeoutMs : 0;
    const durationMs = Math.min(
      this.#durationMs(env.now, suspicion) + graceMs,
      suspicion.isReportedDead ? probeIntervalMs : Infinity,
    );
    const deadlineMs = Math.max(soonestMs, suspicion.sinceMs + durationMs);
    if (deadlineMs >= suspicion.deadlineMs) return false;
    this.#setDeadline(env, slot, suspicion, deadlineMs);
    if (hasFinalProbe) this.finalProbes.set(env, slot, deadlineMs - probeTimeoutMs);
    return true;
  }

  /** Checks a reported death soon, instead of waiting for the whole suspicion timeout again. */
  handleReportedDeath(env: MembershipEnv, slot: number): void {
    const suspicion = this.get(slot);
    if (suspicion === undefined || suspicion.isReportedDead) return;
    suspicion.isReportedDead = true;
    if (suspicion.state === 'held') suspicion.state = 'open';
    this.advanceDeadline(env, slot, suspicion);
  }

  /** Sets an early deadline, with a new final probe right away. */
  shorten(env: MembershipEnv, slot: number, suspicion: Suspicion, deadlineMs: number): void {
    suspicion.state = 'open';
    suspicion.isShortened = true;
    this.#setDeadline(env, slot, suspicion, deadlineMs);
    if (this.#view.config.lastQuestion) this.finalProbes.set(env, slot, env.now);
  }

  // Queries.

  /** Cluster size for the timeout. It leaves out the other suspects, which can't confirm. */
  get live(): number {
    return this.#view.roster.live - Math.max(0, this.size - 1);
  }

  /** Lifeguard's Min: the shortest suspicion based on timeouts alone. */
  get minMs(): number {
    return suspicionTimeoutMinMs(this.#options, this.live);
  }

  /** When the suspicion times out, given its accusers and the current cluster size. */
  expiryMs(now: number, suspicion: Suspicion): number {
    return suspicion.sinceMs + this.#durationMs(now, suspicion);
  }

  /** True if a member's probe has failed, and not only a list or a census says so. */
  isAccused(slot: number): boolean {
    return (this.get(slot)?.update.accusers.length ?? 0) > 0;
  }

  /** True if more accusers wouldn't shorten the suspicion. */
  isConfirmed(slot: number): boolean {
    return this.get(slot)?.update.accusers.length === this.#accusersMax;
  }

  /** The `accusers` option. It doesn't wait for suspects, whose accusations may never arrive. */
  lacksAccusers({ update }: Suspicion): boolean {
    const count = Math.max(1, update.accusers.length); // A reported death had at least one.
    return count < Math.min(this.#view.config.accusers, this.#view.roster.live - this.size);
  }

  /** Drops accusers above this node's limit. Other nodes may have a larger K. */
  limitAccusers(update: MemberUpdate): MemberUpdate {
    if (update.accusers.length <= this.#accusersMax) return update;
    const accusers = mergeAccusations(NO_ACCUSERS, update.accusers, this.#accusersMax);
    return changedUpdate(update, { accusers });
  }

  /** An outage asks for every suspicion in each gossip round, and most haven't changed. */
  #durationMs(now: number, suspicion: Suspicion): number {
    const { live } = this;
    const isDoubted = this.#options.refusal && this.#view.crashes.distrustsRefusals(now);
    if (isDoubted || suspicion.timeoutLive !== live) {
      const { accusers, info } = suspicion.update;
      const options = isDoubted ? { ...this.#options, refusal: false } : this.#options;
      suspicion.timeoutMs = suspicionTimeoutMs(options, live, accusers, qualityOf(info));
      suspicion.timeoutLive = isDoubted ? -1 : live;
    }
    return suspicion.timeoutMs;
  }

  #setDeadline(env: MembershipEnv, slot: number, suspicion: Suspicion, atMs: number): void {
    suspicion.deadlineMs = atMs;
    this.#timeouts.set(env, slot, atMs);
  }

  /** The refusals that shortened the suspicion may have turned out to come from a firewall. */
  #waitForFullTimeout({ now }: MembershipEnv, suspicion: Suspicion): number {
    const dueMs = this.expiryMs(now, suspicion);
    if (!this.#view.crashes.distrustsRefusals(now) || now >= dueMs - ROUNDING_MS) return 0;
    coverageMark('mass-refusal');
    return dueMs - now;
  }

  #waitForAccusers(env: MembershipEnv, slot: number, suspicion: Suspicion): number {
    if (!this.lacksAccusers(suspicion)) return 0;
    coverageMark('too-few-accusers');
    suspicion.awaitsAccusers = true;
    // Broadcasts again, because accusations may have been lost with members that are now dead.
    this.#view.broadcasts.push(env, slot, suspicion.update);
    return this.#view.config.probeIntervalMs;
  }
}

/**
 * Decides if this node is unsound: many members suspect it, and it refutes again and again.
 *
 * The node decides itself, because only it receives all suspicions about it. The mark is part of
 * the refutation, so no member sees it alive without the mark. The time until it is sound again
 * doubles with each relapse, like the route flap damping of BGP (RFC 2439).
 *
 * Broken members accuse healthy ones just as often. So while other members refute, too, accusations
 * count only if this node has seen a fault of its own: a pause, or a failed roll call.
 */
import { mergeAccusations } from '../members/accusation.ts';
import { qualityOf, type Quality } from '../members/quality.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import type { Probe } from '../swim/probe.ts';
import { RollCall } from './roll-call.ts';
import { coverageMark, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { HEALTH_SCORE_MAX } from '../swim/local-health.ts';

export class LocalQuality {
  readonly #view: MembershipView;
  readonly #rollCall: RollCall;
  /** Timestamps all evidence: refutations, pauses, faults and outages. */
  readonly #evidenceClock = new EvidenceClock();
  /** The latest refutations, oldest first. */
  #refutations: readonly { readonly atMs: number; update: MemberUpdate }[] = [];
  /** The last time without any input: its start, and the latest possible end. */
  #silence: { readonly fromMs: number; readonly untilMs: number } | undefined;
  /** Ends of the last two pauses that were long enough for a death. */
  #earlierPauseMs = -Infinity;
  #lastPauseMs = -Infinity;
  /** Times of the last two failed roll calls or pauses of any length. */
  #earlierFaultMs = -Infinity;
  #lastFaultMs = -Infinity;
  /** The last long outage, and the number of refutations that make this node unsound after it. */
  #cutOff: { readonly atMs: number; readonly refutations: number } | undefined;
  /** Number of live members before the last outage, in which this node may declare most dead. */
  #beforeOutage: { readonly live: number; readonly untilMs: number } | undefined;
  #stablePeriods = 0;
  /** End of the present or last time as an unsound member. */
  #unsoundUntilMs = -Infinity;

  constructor(view: MembershipView) {
    this.#view = view;
    this.#rollCall = new RollCall(view);
  }

  /** Notes that this node runs, but has received nothing for this time. Call it each period. */
  noteSilence(now: number, forMs: number): void {
    const periodMsMax = (HEALTH_SCORE_MAX + 1) * this.#view.config.probeIntervalMs;
    this.#silence = { fromMs: now - forMs, untilMs: now + periodMsMax };
  }

  /** True while this node is unsound, unless a long silence shows that it may be alone. */
  isUnreliable(now: number): boolean {
    const { config, self } = this.#view;
    const { fromMs = now, untilMs = now } = this.#silence ?? {};
    const mayBeAlone = now <= untilMs && now - fromMs >= ALONE_PERIODS * config.probeIntervalMs;
    return qualityOf(self.info) === 'unsound' && !mayBeAlone;
  }

  /** Starts a roll call. Call it if this node may be cut off. */
  checkReach(env: MembershipEnv): void {
    const { config, roster, self } = this.#view;
    // Of two members, each one is half of the cluster.
    const mayBeMarked = config.quality && qualityOf(self.info) === 'sound' && roster.live > 2;
    if (mayBeMarked && !this.#rollCall.isOverloaded) this.#rollCall.start(env, roster.live);
  }

  /** Starts a roll call, unless the replies of the helpers show that this node isn't cut off. */
  handleFailedProbe(env: MembershipEnv, { helpers, nackCount }: Probe): void {
    const sincePassMs = env.now - this.#rollCall.passedMs;
    const hasJustPassed = sincePassMs < PASS_PERIODS * this.#view.config.probeIntervalMs;
    if (nackCount <= (hasJustPassed ? 0 : helpers.length / 2)) this.checkReach(env);
  }

  handleRollCallAck(from: Peer): void {
    this.#rollCall.handleAck(from);
  }

  handleRollCallTimer(env: MembershipEnv): void {
    const outage = this.#rollCall.handleTimer(env);
    if (outage === undefined) return;
    if (qualityOf(this.#view.self.info) === 'unsound') return this.#startStableTime(env.now);
    if (outage.live >= this.#clusterSize(env.now)) {
      const untilMs = env.now + STABLE_PERIODS_MAX * this.#view.config.probeIntervalMs;
      this.#beforeOutage = { live: outage.live, untilMs };
    }
    // A group may be the smaller side of a single partition, so it gets a second chance.
    const refutations = outage.isAlone && outage.live >= CUT_OFF_MEMBERS_MIN ? 1 : 2;
    if (outage.isLong) this.#cutOff = { atMs: this.#evidenceClock.read(env.now), refutations };
    this.#handleOwnFault(env);
  }

  /** Call it before the refutation of this update is broadcast. */
  handleRefutation(env: MembershipEnv, update: MemberUpdate): void {
    if (!this.#view.config.quality || !this.#isCredible(update)) return;
    if (qualityOf(this.#view.self.info) === 'unsound') return this.#startStableTime(env.now);
    const atMs = this.#evidenceClock.read(env.now);
    this.#refutations = [...this.#refutations, { atMs, update }].slice(-REFUTATIONS_KEPT);
    if (!this.#checkEvidence(env)) this.checkReach(env);
  }

  /** Adds the accusers of a refuted suspicion, because its first copy often names only one. */
  handleLateAccusers(env: MembershipEnv, { accusers, info }: MemberUpdate): void {
    const refuted = this.#refutations.findLast(
      ({ update }) => update.info.incarnation === info.incarnation,
    );
    if (refuted === undefined || qualityOf(this.#view.self.info) === 'unsound') return;
    const merged = mergeAccusations(refuted.update.accusers, accusers, ACCUSERS_MIN);
    if (merged === refuted.update.accusers) return;
    refuted.update = { ...refuted.update, accusers: merged };
    if (this.#checkEvidence(env)) this.#view.announceChange(env);
  }

  /** Call it after this process has stood still. Its refutation comes first, or soon. */
  handlePause(env: MembershipEnv, forMs: number): void {
    if (forMs >= this.#view.suspicions.minMs) {
      this.#earlierPauseMs = this.#lastPauseMs;
      this.#lastPauseMs = this.#evidenceClock.read(env.now);
    }
    this.#handleOwnFault(env);
  }

  /** Makes this node sound after its stable time and a roll call, or if too many are unsound. */
  handlePeriod(env: MembershipEnv): void {
    const { health, roster, self } = this.#view;
    this.#evidenceClock.setIsolated(env.now, roster.live <= 1);
    if (qualityOf(self.info) === 'sound' || self.currentUpdate.status === 'left') return;
    if (this.#rollCall.passedMs < this.#unsoundUntilMs && !this.#areTooMany(env.now)) {
      // A node that others list as dead gets no suspicions, so their absence proves nothing.
      if (env.now >= this.#unsoundUntilMs) this.#rollCall.start(env, this.#clusterSize(env.now));
      return;
    }
    // A roll call can pass in a brief gap between two outages. The health score takes longer.
    const isRecovering = health.score > 0 && this.#clusterSize(env.now) > 1;
    if (isRecovering && !this.#areTooMany(env.now)) return;
    this.#refutations = [];
    this.#silence = undefined;
    this.#cutOff = undefined;
    this.#beforeOutage = undefined;
    this.#setQuality(env, 'sound');
    this.#view.announceChange(env);
  }

  #handleOwnFault(env: MembershipEnv): void {
    const { self } = this.#view;
    this.#earlierFaultMs = this.#lastFaultMs;
    this.#lastFaultMs = this.#evidenceClock.read(env.now);
    if (qualityOf(self.info) === 'unsound' || self.currentUpdate.status === 'left') return;
    if (this.#checkEvidence(env)) this.#view.announceChange(env);
  }

  /** Returns true if this sound node has become unsound. */
  #checkEvidence(env: MembershipEnv): boolean {
    const periodMs = this.#view.config.probeIntervalMs;
    const sinceMs = this.#evidenceClock.read(env.now) - WINDOW_PERIODS * periodMs;
    this.#refutations = this.#refutations.filter(
      ({ atMs, update }) => atMs >= sinceMs && this.#isCredible(update),
    );
    const { length } = this.#refutations;
    const isToBlame = this.#earlierFaultMs >= sinceMs || !this.#view.refutations.castDoubt(env.now);
    const cutOff = this.#cutOff;
    const isFlapping = isToBlame && this.#isOftenSuspected(env.now);
    const wasCutOff =
      cutOff !== undefined && length >= cutOff.refutations && cutOff.atMs >= sinceMs;
    const keepsPausing = length >= 2 && this.#earlierPauseMs >= sinceMs;
    const hasEvidence = isFlapping || wasCutOff || keepsPausing;
    if (!hasEvidence || this.#areTooMany(env.now)) return false;
    const isRelapse = env.now - this.#unsoundUntilMs < STABLE_PERIODS_MAX * periodMs;
    const doubled = Math.min(2 * this.#stablePeriods, STABLE_PERIODS_MAX);
    this.#stablePeriods = isRelapse ? doubled : STABLE_PERIODS_MIN;
    coverageMark('unsound');
    this.#setQuality(env, 'unsound');
    this.#startStableTime(env.now);
    return true;
  }

  #startStableTime(now: number): void {
    this.#unsoundUntilMs = now + this.#stablePeriods * this.#view.config.probeIntervalMs;
  }

  #setQuality(env: MembershipEnv, quality: Quality): void {
    this.#view.changeQuality(env, (self) => self.setQuality(quality));
  }

  #isOftenSuspected(now: number): boolean {
    const live = this.#clusterSize(now);
    const updates = this.#refutations.map(({ update }) => update);
    const accusers = new Set(updates.flatMap((update) => this.#soundAccusers(update)));
    const isByMany =
      updates.some(({ status }) => status === 'dead') ||
      accusers.size >= Math.max(2, Math.min(ACCUSERS_MIN, live - 1));
    return isByMany && updates.length >= REFUTATIONS_MIN && this.#hasThirdMember();
  }

  /** Of two members, neither can know which one has the fault. Those long gone don't count. */
  #hasThirdMember(): boolean {
    const { roster, tombstones } = this.#view;
    const sinceMs = this.#refutations[0]!.atMs - RECENT_END_MS;
    return roster.live + [...tombstones.values()].filter((endMs) => endMs >= sinceMs).length > 2;
  }

  /** False if all accusers are unsound. A tombstone or a doubted death names none. */
  #isCredible(update: MemberUpdate): boolean {
    return update.accusers.length === 0 || this.#soundAccusers(update).length > 0;
  }

  #soundAccusers({ accusers }: MemberUpdate): string[] {
    const { roster } = this.#view;
    return accusers.map(({ by }) => by).filter((name) => !roster.isUnsound(roster.slot(name)));
  }

  /** True if other unsound members and this node together exceed their share. */
  #areTooMany(now: number): boolean {
    const { self } = this.#view;
    let others = 0;
    for (const info of this.#view.liveMembers()) {
      if (info.name !== self.name && qualityOf(info) === 'unsound') others++;
    }
    return others > 0 && others + 1 > this.#clusterSize(now) * SHARE_MAX;
  }

  #clusterSize(now: number): number {
    const { live = 0, untilMs = now } = this.#beforeOutage ?? {};
    return Math.max(this.#view.roster.live, now < untilMs ? live : 0);
  }
}

/** Stops while this node is isolated. It can't refute then, so its evidence must not expire. */
class EvidenceClock {
  #isolatedSinceMs: number | undefined;
  /** Total length of earlier isolations. */
  #skippedMs = 0;

  read(now: number): number {
    return (this.#isolatedSinceMs ?? now) - this.#skippedMs;
  }

  setIsolated(now: number, isIsolated: boolean): void {
    this.#skippedMs += now - (this.#isolatedSinceMs ?? now);
    this.#isolatedSinceMs = isIsolated ? now : undefined;
  }
}

/** Two minutes by default. A healthy member is suspected far less often than once in that time. */
const WINDOW_PERIODS = 120;
const REFUTATIONS_MIN = 3;
/** More than the minimum, because one member may cause several in a row. */
const REFUTATIONS_KEPT = 8;
/** One or two accusers may have a broken path. */
const ACCUSERS_MIN = 3;
/** A cluster of this size can spare a member after its first outage. */
const CUT_OFF_MEMBERS_MIN = 10;
/** Covers the failed probes of one partition, which would otherwise each cause a roll call. */
const PASS_PERIODS = 20;
/** Half a minute by default. */
const ALONE_PERIODS = 30;
/** One to 16 minutes by default. */
const STABLE_PERIODS_MIN = 60;
const STABLE_PERIODS_MAX = 960;
/** The sound members must take over the work. If more are affected, the network has the fault. */
const SHARE_MAX = 1 / 3;
/** A faulty node may wrongly list a member as dead for this long. */
const RECENT_END_MS = 600_000;

/**
 * Answers "Did many members fail at once?". SWIM finds failures one by one and checks each of them
 * thoroughly, which is too slow and too expensive when a zone is lost.
 *
 * - One failure starts a search for more (`ring-walk.ts`).
 * - Suspicions get shorter when fewer members are left to confirm them.
 * - Many timeouts together indicate a partition, and each suspect then gets fewer checks.
 * - When the partition heals, the other side's reports of deaths are ignored (`merge.ts`).
 */
import type { MembershipEnv } from '../contract/env.ts';
import { maySlowDown } from '../contract/pace.ts';
import { hasOnlyTimeouts } from '../members/accusation.ts';
import type { MassFailure } from '../swim/advisers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { Probe } from '../swim/probe.ts';
import type { Prober } from '../swim/prober.ts';
import { Merge, PARTITION_MIN } from './merge.ts';
import { RingWalk } from './ring-walk.ts';

export class MassFailureDetector implements MassFailure {
  readonly #view: MembershipView;
  readonly #prober: Prober;
  /** These two are created on first use. */
  #ringWalk: RingWalk | undefined;
  #merge: Merge | undefined;
  /** Last time at which enough suspicions were open for a partition. */
  #partitionMs = -Infinity;
  #comebackMs = -Infinity;
  /** Most live members at the start of any suspicion, since the last time that none was open. */
  #liveMax = 0;

  constructor(view: MembershipView, prober: Prober) {
    this.#view = view;
    this.#prober = prober;
  }

  get merge(): Merge {
    return (this.#merge ??= new Merge(this.#view));
  }

  /** Gossip runs whenever there are new suspicions, so this needs no timer of its own. */
  handleGossipRound(env: MembershipEnv): void {
    this.#advanceDeadlines(env);
    const { config, suspicions } = this.#view;
    if (env.now - suspicions.latestMs < config.probeIntervalMs) this.#walk(env);
  }

  handleFailedProbe(env: MembershipEnv, probe: Probe): void {
    this.#walk(env);
    if (this.#view.zones?.isWatchedByRelay(probe.slot) === true) this.#searchZone(env, probe);
  }

  skipsHelpers(env: MembershipEnv, probe: Probe): boolean {
    const { receivedCount, suspicions } = this.#view;
    const { isExtra, kind, slot } = probe;
    if (isExtra) this.#walk(env);
    // A node that receives nothing at all doesn't bother others with its extra probes.
    if (isExtra && probe.receivedBefore === receivedCount) return true;
    const isSettled =
      kind !== 'after-close' && this.isPartitioned(slot) && suspicions.isConfirmed(slot);
    if (isSettled) this.#prober.probes.drop(probe);
    return isSettled;
  }

  noteSuspicion(now: number): void {
    const { config, roster, suspicions } = this.#view;
    this.#liveMax = Math.max(suspicions.size === 1 ? 0 : this.#liveMax, roster.live);
    const areMany = suspicions.size >= Math.max(PARTITION_MIN, roster.live * PARTITION_SHARE);
    const isCalm = now - this.#comebackMs >= COMEBACK_PERIODS * config.probeIntervalMs;
    if (config.adaptivePace && areMany && isCalm) this.#partitionMs = now;
  }

  /** The partition has healed, or the suspects are only overloaded, so each needs a full check. */
  noteComeback(now: number): void {
    this.#comebackMs = now;
    this.#partitionMs = -Infinity;
  }

  /** True once after each outage, when its last suspicion has ended. */
  takeEndedOutage(): boolean {
    const { config, roster, suspicions } = this.#view;
    if (suspicions.size > 0) return false;
    const liveBefore = this.#liveMax;
    this.#liveMax = 0;
    return maySlowDown(config, liveBefore) && roster.live <= liveBefore * UNCHANGED_SHARE;
  }

  isPartitioned(slot: number): boolean {
    const suspicion = this.#view.suspicions.get(slot);
    if (suspicion === undefined || this.#partitionMs < suspicion.sinceMs) return false;
    const { accusers } = suspicion.update;
    return accusers.length > 0 && hasOnlyTimeouts(accusers);
  }

  /** Rounds up, so that the timers of many suspicions wake the process only once. */
  alignDeadline(slot: number, deadlineMs: number): number {
    if (!this.isPartitioned(slot)) return deadlineMs;
    const stepMs = this.#view.config.probeTimeoutMs;
    return this.#partitionMs + Math.ceil((deadlineMs - this.#partitionMs) / stepMs) * stepMs;
  }

  /** In a partition, a few members probe each suspect, and the others wait for their verdict. */
  finalProbeDelayMs({ random }: MembershipEnv, slot: number): number {
    const { condition, suspicions } = this.#view;
    if (!this.isPartitioned(slot) || random.below(suspicions.live) < PROBERS) return 0;
    return suspicions.minMs * VERDICT_WAIT_SHARE * condition.lagFactor;
  }

  #walk(env: MembershipEnv): void {
    (this.#ringWalk ??= new RingWalk(this.#view, this.#prober)).advance(env);
  }

  /** Only relays probe another zone, so each must find out by itself if that zone is lost. */
  #searchZone(env: MembershipEnv, failed: Probe): void {
    const { condition, roster } = this.#view;
    if (condition.probeLagFactor > 1) return;
    const { probes } = this.#prober;
    const isNew = (slot: number): boolean =>
      roster.status(slot) === 'alive' && !probes.extra.some((one) => one.slot === slot);
    let open = probes.extra.filter(({ isOpen }) => isOpen).length;
    for (; open < ZONE_PROBES_MAX; open++) {
      const slot = probes.nextTarget(env, isNew, failed.info);
      if (slot < 0) return;
      this.#prober.ping(env, probes.open(env, slot, 'extra', failed.receivedBefore));
    }
  }

  /** Ignores small differences, because each change needs new timers. */
  #advanceDeadlines(env: MembershipEnv): void {
    const { suspicions } = this.#view;
    if (suspicions.size < 2 || suspicions.live > this.#liveMax * UNCHANGED_SHARE) return;
    const { now } = env;
    for (const [slot, suspicion] of suspicions) {
      if (suspicion.state === 'probed' || suspicion.deferredMs !== 0) continue;
      const leftMs = suspicions.expiryMs(now, suspicion) - now;
      if (leftMs < (suspicion.deadlineMs - now) * SHORTENED_SHARE)
        suspicions.advanceDeadline(env, slot, suspicion);
    }
  }
}

/** Share of suspected members that indicates a partition. Fewer are cheap to check. */
const PARTITION_SHARE = 0.15;
/** Two minutes by default, which outlasts a merge of hundreds of overloaded members. */
const COMEBACK_PERIODS = 120;
/** Expected number of members that send a final probe across a partition without waiting. */
const PROBERS = 8;
/** 2 s with 100 members. Gossip brings a verdict within that time, or has missed this node. */
const VERDICT_WAIT_SHARE = 0.25;
/** Open probes while a relay searches another zone. */
const ZONE_PROBES_MAX = 128;
/** A suspicion is shortened a few times at most, even if hundreds of members fail at once. */
const SHORTENED_SHARE = 0.75;
/** With more of the members left, a suspicion is hardly shorter, and little gossip is lost. */
const UNCHANGED_SHARE = 0.95;

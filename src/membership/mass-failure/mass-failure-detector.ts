/**
 * Answers "Did many members fail at once?". SWIM finds failures one by one and checks each of them
 * thoroughly, which is too slow and too expensive when a zone is lost.
 *
 * - One failure starts a search for more (`ring-walk.ts`).
 * - Suspicions get shorter when fewer members are left to confirm them.
 * - Many timeouts together start a census, which counts the survivors instead (`census.ts`).
 * - When a partition heals, the other side's reports of deaths are ignored (`merge.ts`).
 */
import type { MembershipEnv } from '../contract/env.ts';
import { maySlowDown } from '../contract/pace.ts';
import { hasOnlyTimeouts } from '../members/accusation.ts';
import type { MassFailure } from '../swim/advisers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { Probe } from '../swim/probe.ts';
import type { Prober } from '../swim/prober.ts';
import { CensusTaker } from './census-taker.ts';
import { Merge, OUTAGE_MIN } from './merge.ts';
import { RingWalk } from './ring-walk.ts';

export class MassFailureDetector implements MassFailure {
  readonly census: CensusTaker;
  readonly #view: MembershipView;
  readonly #prober: Prober;
  /** These two are created on first use. */
  #ringWalk: RingWalk | undefined;
  #merge: Merge | undefined;
  /** Most live members at the start of any suspicion, since the last time that none was open. */
  #liveMax = 0;

  constructor(view: MembershipView, prober: Prober) {
    this.#view = view;
    this.#prober = prober;
    this.census = new CensusTaker(view);
  }

  get merge(): Merge {
    return (this.#merge ??= new Merge(this.#view));
  }

  /** Gossip runs whenever there are new suspicions, so this needs no timer of its own. */
  handleGossipRound(env: MembershipEnv): void {
    this.census.startIfNeeded(env);
    this.#advanceDeadlines(env);
    const { config, suspicions } = this.#view;
    if (env.now - suspicions.latestMs < config.probeIntervalMs) this.#walk(env);
  }

  handleFailedProbe(env: MembershipEnv, probe: Probe): void {
    this.census.startIfNeeded(env);
    this.#walk(env);
    if (this.#view.zones?.isWatchedByRelay(probe.slot) === true) this.#searchZone(env, probe);
  }

  skipsHelpers(env: MembershipEnv, probe: Probe): boolean {
    const { isExtra, kind, slot } = probe;
    if (kind !== 'after-close' && this.census.isAbsent(slot)) {
      this.#prober.probes.drop(probe);
      return true;
    }
    if (isExtra) this.#walk(env);
    // A node that receives nothing at all doesn't bother others with its extra probes.
    return isExtra && probe.receivedBefore === this.#view.receivedCount;
  }

  noteSuspicion(): void {
    const { roster, suspicions } = this.#view;
    this.#liveMax = Math.max(suspicions.size === 1 ? 0 : this.#liveMax, roster.live);
  }

  isOneOfMany(slot: number): boolean {
    const { config, suspicions } = this.#view;
    if (suspicions.size < OUTAGE_MIN || !config.adaptivePace) return false;
    const accusers = suspicions.get(slot)?.update.accusers;
    return accusers !== undefined && hasOnlyTimeouts(accusers);
  }

  /** True once after each outage, when its last suspicion has ended. */
  takeEndedOutage(): boolean {
    const { config, roster, suspicions } = this.#view;
    if (suspicions.size > 0) return false;
    const liveBefore = this.#liveMax;
    this.#liveMax = 0;
    return maySlowDown(config, liveBefore) && roster.live <= liveBefore * UNCHANGED_SHARE;
  }

  #walk(env: MembershipEnv): void {
    (this.#ringWalk ??= new RingWalk(this.#view, this.#prober)).advance(env);
  }

  /** Only relays probe another zone, so each must find out by itself if that zone is lost. */
  #searchZone(env: MembershipEnv, failed: Probe): void {
    const { condition, roster } = this.#view;
    if (condition.probeLagFactor > 1 || this.census.isAbsent(failed.slot)) return;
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
      if (suspicion.state !== 'open') continue;
      const leftMs = suspicions.expiryMs(now, suspicion) - now;
      if (leftMs < (suspicion.deadlineMs - now) * SHORTENED_SHARE)
        suspicions.advanceDeadline(env, slot, suspicion);
    }
  }
}

/** Open probes while a relay searches another zone. */
const ZONE_PROBES_MAX = 128;
/** A suspicion is shortened a few times at most, even if hundreds of members fail at once. */
const SHORTENED_SHARE = 0.75;
/** With more of the members left, a suspicion is hardly shorter, and little gossip is lost. */
const UNCHANGED_SHARE = 0.95;

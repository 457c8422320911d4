/** Probes more members after a failure, because many may have failed together. */
import type { MembershipEnv } from '../contract/env.ts';
import { isConclusive } from '../members/accusation.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { Probe } from '../swim/probe.ts';
import type { Prober } from '../swim/prober.ts';

export class ExtraProbes {
  readonly #view: MembershipView;
  readonly #prober: Prober;
  /** The last probe of a successor. */
  #sweep: Probe | undefined;
  /** The last failed probe without any reply, until the pings that follow it time out. */
  #unexplained: Probe | undefined;

  constructor(view: MembershipView, prober: Prober) {
    this.#view = view;
    this.#prober = prober;
  }

  /**
   * Probes this node's successor in the ring after a new suspicion. Every member does so, which
   * covers the whole cluster. Random probes would miss one in ten failed members for seconds.
   */
  sweep(env: MembershipEnv): void {
    const { config, roster, suspicions } = this.#view;
    const isNew = env.now - suspicions.latestMs < config.probeIntervalMs;
    if (!isNew || this.#isOverloaded || roster.live < SWEEP_MEMBERS_MIN) return;
    const sinceMs = env.now - (this.#sweep?.sentAtMs ?? -Infinity);
    if (sinceMs >= SWEEP_PERIODS * config.probeIntervalMs) this.#probeSuccessor(env);
  }

  /**
   * If more than a quarter of the members have failed, each failed probe leads to more than one
   * other, so the search grows quickly. Without any reply, probably most have failed or this node
   * is cut off, and the pings look for a live helper.
   */
  followUp(env: MembershipEnv, cause: Probe): void {
    if (cause === this.#sweep) this.#probeSuccessor(env);
    const hasReply = isConclusive(cause.failure ?? 'silence') || cause.hasNack;
    this.#unexplained = hasReply ? undefined : cause;
    // Only relays probe other zones, so each must find out by itself if the zone is lost.
    const isRemote = this.#view.zones?.isWatchedByRelay(cause.slot) === true;
    const count = hasReply ? EXTRA_PROBES : SEARCH_PROBES;
    this.#probeMore(env, cause, isRemote ? EXTRA_PROBES_MAX : count);
  }

  /** Probes many more members if few of the first ones answered, because few share the work. */
  widenSearch(env: MembershipEnv, timedOut: Probe): void {
    const cause = this.#unexplained;
    if (cause?.receivedBefore !== timedOut.receivedBefore) return;
    this.#unexplained = undefined;
    if (this.#openCount >= SEARCH_PROBES * SEARCH_FAILED_SHARE)
      this.#probeMore(env, cause, EXTRA_PROBES_MAX);
  }

  #probeMore(env: MembershipEnv, cause: Probe, count: number): void {
    if (this.#isOverloaded) return;
    const { probes } = this.#prober;
    const isNew = (slot: number): boolean =>
      this.#view.roster.status(slot) === 'alive' && !probes.extra.some((one) => one.slot === slot);
    for (let left = Math.min(count, EXTRA_PROBES_MAX - this.#openCount); left > 0; left--) {
      const slot = probes.nextTarget(env, isNew, cause.info);
      if (slot < 0) return;
      this.#prober.ping(env, probes.open(env, slot, 'extra', cause.receivedBefore));
    }
  }

  /** Skips suspects, and members of other zones. */
  #probeSuccessor(env: MembershipEnv): void {
    const { interner, roster, selfSlot, zones } = this.#view;
    if (selfSlot < 0) return;
    let slot = selfSlot;
    while ((slot = interner.ring.neighborOf(slot, 1)) !== selfSlot) {
      const isAlive = roster.isLive(slot) && roster.status(slot) === 'alive';
      if (!isAlive || zones?.isLocal(slot) === false) continue;
      this.#sweep = this.#prober.probes.open(env, slot, 'extra');
      return this.#prober.ping(env, this.#sweep);
    }
  }

  get #openCount(): number {
    return this.#prober.probes.extra.filter(({ isOpen }) => isOpen).length;
  }

  get #isOverloaded(): boolean {
    return this.#view.condition.probeLagFactor > 1;
  }
}

/** Extra probes after a failure with a reply. */
const EXTRA_PROBES = 4;
/** The same without a reply. In an even partition, an eighth of all probes fail that way. */
const SEARCH_PROBES = 12;
/** In an even partition, one search in 50 leaves this share of its pings unanswered. */
const SEARCH_FAILED_SHARE = 0.8;
/** Extra probes at a time. */
const EXTRA_PROBES_MAX = 128;
/** Permanent suspicions add at most a fifth to the probes. */
const SWEEP_PERIODS = 5;
/** In a smaller cluster, the extra probes after a failure reach most members. */
const SWEEP_MEMBERS_MIN = 10;

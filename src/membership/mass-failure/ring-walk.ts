/**
 * Finds the other victims of an outage, and gets each its accusers.
 *
 * After a new suspicion, every node probes its successors in the ring of names until enough of them
 * have answered. So each failed member is probed at once by its nearest live predecessors, where
 * random probes would miss some for seconds. These are the fixed observers of Rapid (Suresh et al.
 * 2018), without its consensus.
 */
import { ROUNDING_MS } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { Probe } from '../swim/probe.ts';
import type { Prober } from '../swim/prober.ts';
import { OUTAGE_MIN } from './merge.ts';

export class RingWalk {
  readonly #view: MembershipView;
  readonly #prober: Prober;
  /** The recent probes of the walk, by slot. */
  readonly #probes = new Map<number, Probe>();

  constructor(view: MembershipView, prober: Prober) {
    this.#view = view;
    this.#prober = prober;
  }

  /** Sends the probes that the walk still needs, given the results so far. */
  advance(env: MembershipEnv): void {
    const { condition, config, roster, selfSlot, suspicions } = this.#view;
    if (selfSlot < 0 || condition.probeLagFactor > 1 || roster.isUnsound(selfSlot)) return;
    this.#forgetOldProbes(env.now);
    // A single suspect gets its accusers from the regular probes of the whole cluster.
    const isSingle = suspicions.size < 2;
    const wanted = isSingle ? 1 : config.confirmations + 1;
    let [answered, waiting, silent] = [0, 0, 0];
    for (const slot of this.#successors()) {
      const probe = this.#probes.get(slot);
      const isAlive = roster.status(slot) === 'alive';
      if (probe === undefined) {
        const growth = answered > 0 ? GROWTH : UNANSWERED_GROWTH;
        if (answered + waiting >= wanted + growth * silent || waiting >= OPEN_MAX) return;
        if (isAlive || !(isSingle || suspicions.isConfirmed(slot))) this.#probe(env, slot);
        if (isAlive) waiting++;
      } else if (probe.state === 'acked') {
        if (++answered === wanted) return;
      } else if (isAlive) {
        if (env.now - probe.sentAtMs < config.probeTimeoutMs - ROUNDING_MS) waiting++;
        else silent++;
      }
    }
  }

  /** Skips unsound members, whose timeouts would keep the walk going, and those of a census. */
  *#successors(): Generator<number> {
    const { massFailure, roster, zones } = this.#view;
    const isInScope = zones?.probeScope();
    for (const slot of this.#view.ringNeighbors(1)) {
      const isSkipped = massFailure.census.isAbsent(slot) || roster.isUnsound(slot);
      if (!isSkipped && isInScope?.(slot) !== false) yield slot;
    }
  }

  #probe(env: MembershipEnv, slot: number): void {
    const probe = this.#prober.probes.open(env, slot, 'extra');
    this.#probes.set(slot, probe);
    this.#prober.ping(env, probe);
  }

  #forgetOldProbes(now: number): void {
    const { config, suspicions } = this.#view;
    const isOutage = suspicions.size >= OUTAGE_MIN;
    for (const [slot, { sentAtMs, state }] of this.#probes) {
      const periods = isOutage && state === 'acked' ? OUTAGE_REPEAT_PERIODS : REPEAT_PERIODS;
      if (now - sentAtMs >= periods * config.probeIntervalMs) this.#probes.delete(slot);
    }
  }
}

/** Permanent suspicions then add at most a fifth to the probes for each successor. */
const REPEAT_PERIODS = 5;
/** An outage may spread, so an ack doesn't count for long. */
const OUTAGE_REPEAT_PERIODS = 2;
/** Further probes for each new timeout, so that a long run of failures takes only a few steps. */
const GROWTH = 2;
/** The same while nobody has answered, because this node may be one of very few survivors. */
const UNANSWERED_GROWTH = 8;
/** Limit on the pings that one step of the walk waits for. */
const OPEN_MAX = 128;

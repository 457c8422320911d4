/**
 * Keeps the merge of a large cluster cheap.
 *
 * When a partition heals, each side reports everyone on the other side as dead. Treating all those
 * reports as suspicions would flood both sides. Instead, each node ignores them for a moment and
 * pings a member that has returned. The ack tells it of its own supposed death, which it refutes.
 */
import { coverageMark, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { isCrash } from '../list/member-events.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { maySlowDown } from '../contract/pace.ts';
import type { PartitionMerge } from '../swim/advisers.ts';

export class Merge implements PartitionMerge {
  readonly #view: MembershipView;
  /** Slots of members that have come back from the dead, and when. Oldest first. */
  readonly #returnedAtMs = new Map<number, number>();
  #nextPingMs = -Infinity;
  #ownReturnMs = -Infinity;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** Call it when a dead member turns out to be alive, as the same instance. */
  noteReturn(env: MembershipEnv, slot: number): void {
    const { condition, config, roster } = this.#view;
    if (!maySlowDown(config, roster.live)) return;
    for (const other of this.#returnedAtMs.keys()) {
      if (this.#hasJustReturned(other, env.now)) break;
      this.#returnedAtMs.delete(other);
    }
    this.#returnedAtMs.delete(slot);
    this.#returnedAtMs.set(slot, env.now);
    if (env.now < this.#nextPingMs) return;
    this.#nextPingMs = env.now + config.probeIntervalMs * condition.lagFactor;
    env.send(roster.info(slot)!.peer, { type: 'ping', seq: this.#view.nextSeq(), updates: [] });
  }

  /** Call it when this node's group turns out to have been cut off. The others may not know yet. */
  noteOwnReturn(now: number): void {
    this.#ownReturnMs = now;
  }

  /**
   * True if a reported death only reflects the view from behind a partition: the reporter or this
   * node was just cut off, there is no evidence of a crash, and nobody here suspects the member.
   */
  ignoresDeath(now: number, slot: number, death: MemberUpdate, from: Peer): boolean {
    const { config, roster } = this.#view;
    const isReturning = this.#isRecent(this.#ownReturnMs, now);
    if (!(isReturning || maySlowDown(config, roster.live)) || isCrash(death)) return false;
    if (roster.info(slot)?.nodeId !== death.info.nodeId || roster.status(slot) !== 'alive')
      return false;
    const reporter = roster.slotOfPeer(from);
    const wasCutOff =
      isReturning || roster.status(reporter) === 'dead' || this.#hasJustReturned(reporter, now);
    if (wasCutOff) coverageMark('merge-report-ignored');
    return wasCutOff;
  }

  /** Many members are about to refute, so pinging them all would only slow down the merge. */
  expectsRefutation(now: number, slot: number, from: Peer): boolean {
    const { config, refutations, roster, suspicions } = this.#view;
    if (!config.adaptivePace || suspicions.size < OUTAGE_MIN) return false;
    if (suspicions.get(slot)?.update.accusers.length !== 0) return false;
    return this.#view.isSuspected(from) || refutations.includes(roster.slotOfPeer(from), now);
  }

  #hasJustReturned(slot: number, now: number): boolean {
    return this.#isRecent(this.#returnedAtMs.get(slot) ?? -Infinity, now);
  }

  #isRecent(returnMs: number, now: number): boolean {
    const { condition, config } = this.#view;
    // The factor may dip while an overloaded cluster is still merging.
    const factor = Math.max(condition.lagFactor, condition.wasOverloaded(now) ? SLOW_FACTOR : 1);
    return now - returnMs < MERGE_INTERVALS * config.gossipIntervalMs * factor;
  }
}

/** Gossip intervals in which thousands of refutations reach everyone: 6 s by default. */
const MERGE_INTERVALS = 30;
/** The lag factor of a delay of 100 ms. */
const SLOW_FACTOR = 10;
/** Number of suspects that can indicate an outage. Fewer are cheap to check. */
export const OUTAGE_MIN = 8;

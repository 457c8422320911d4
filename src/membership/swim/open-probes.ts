/** Picks the members to probe, and holds the probes that are waiting for an ack. */
import { ProbeOrder } from './probe-order.ts';
import type { Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from './membership-view.ts';
import { Probe, type ProbeKind } from './probe.ts';
import type { MemberInfo } from '../members/member-info.ts';

export class OpenProbes {
  readonly #view: MembershipView;
  readonly #order = new ProbeOrder();
  /** The probe of this period. */
  regular: Probe | undefined;
  extra: readonly Probe[] = NO_PROBES;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** Finds a probe by the sequence number of its ping or its stream ping. */
  find(seq: number): Probe | undefined {
    if (this.regular?.has(seq) === true) return this.regular;
    if (this.extra.length === 0) return undefined; // The most frequent case.
    return this.extra.find((probe) => probe.has(seq));
  }

  findByPeer(peer: Peer): Probe | undefined {
    if (this.regular?.info.peer === peer) return this.regular;
    return this.extra.find(({ info }) => info.peer === peer);
  }

  drop(probe: Probe): void {
    if (probe === this.regular) this.regular = undefined;
    else this.extra = this.extra.filter((other) => other !== probe);
  }

  clear(): void {
    this.regular = undefined;
    this.extra = NO_PROBES;
  }

  /** Drops the regular probe, and extra ones that are finished or too old. */
  endPeriod(now: number): void {
    this.regular = undefined;
    if (this.extra.length === 0) return;
    const sentBeforeMs = now - EXTRA_PROBE_PERIODS * this.#view.config.probeIntervalMs;
    this.extra = this.extra.filter(({ isOpen, sentAtMs }) => isOpen && sentAtMs >= sentBeforeMs);
  }

  /** Undefined if this node is alone. */
  openRegular(env: MembershipEnv): Probe | undefined {
    let slot = this.#view.zones?.nextRemoteTarget(env.random) ?? -1;
    if (slot < 0) slot = this.nextTarget(env, (other) => !this.#awaitsOthers(other));
    return slot < 0 ? undefined : this.open(env, slot, 'regular');
  }

  open(
    env: MembershipEnv,
    slot: number,
    kind: ProbeKind,
    receivedBefore = this.#view.receivedCount,
  ): Probe {
    const seq = this.#view.nextSeq();
    this.#view.nextSeq(); // For the stream ping.
    const probe = new Probe(
      seq,
      slot,
      this.#view.roster.info(slot)!,
      env.now,
      receivedBefore,
      kind,
    );
    if (probe.isExtra) this.extra = [...this.extra, probe];
    else this.regular = probe;
    return probe;
  }

  /**
   * The next live member in the round-robin order that `accepts` accepts, or −1.
   *
   * @param failed with zones, a failed member that determines where to look
   */
  nextTarget(env: MembershipEnv, accepts: (slot: number) => boolean, failed?: MemberInfo): number {
    const { roster, selfSlot, zones } = this.#view;
    const { passes } = this.#order;
    const isInScope = zones?.probeScope(failed);
    const isTarget = (slot: number): boolean =>
      slot !== selfSlot && roster.isLive(slot) && isInScope?.(slot) !== false && accepts(slot);
    const next = this.#order.next(
      roster.capacity,
      env.random,
      roster.liveBesides(selfSlot) === 0 ? undefined : isTarget,
      roster.sparseLiveSlots,
    );
    if (this.#order.passes !== passes) roster.startPass();
    return next;
  }

  /** True if its death waits for other accusers. A lone node must use its probes for those. */
  #awaitsOthers(slot: number): boolean {
    const { self, suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    if (suspicion === undefined || !suspicions.lacksAccusers(suspicion)) return false;
    return suspicion.update.accusers.some(({ by }) => by === self.name);
  }
}

/** Shared, because in a large simulation each empty list would cost memory. */
const NO_PROBES: readonly Probe[] = [];
/** Time for an extra probe to ask helpers twice. */
const EXTRA_PROBE_PERIODS = 3;

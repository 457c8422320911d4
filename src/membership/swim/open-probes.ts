/** Probes that wait for an ack: one for each period, and extra ones after failures. */
import { ProbeOrder } from './probe-order.ts';
import type { Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from './membership-view.ts';
import { Probe } from './probe.ts';

export class OpenProbes {
  readonly #view: MembershipView;
  readonly #order = new ProbeOrder();
  /** The probe of this period. */
  regular: Probe | undefined;
  /** The last probe of a successor. */
  sweep: Probe | undefined;
  #extra: readonly Probe[] = NO_PROBES;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  get extraCount(): number {
    return this.#extra.filter(({ isOpen }) => isOpen).length;
  }

  /** Finds a probe by the sequence number of its ping or its stream ping. */
  find(seq: number): Probe | undefined {
    if (this.regular?.has(seq) === true) return this.regular;
    if (this.#extra.length === 0) return undefined; // The most frequent case.
    return this.#extra.find((probe) => probe.has(seq));
  }

  findByPeer(peer: Peer): Probe | undefined {
    if (this.regular?.info.peer === peer) return this.regular;
    return this.#extra.find(({ info }) => info.peer === peer);
  }

  drop(probe: Probe): void {
    if (probe === this.regular) this.regular = undefined;
    else this.#extra = this.#extra.filter((other) => other !== probe);
  }

  clear(): void {
    this.regular = undefined;
    this.#extra = NO_PROBES;
  }

  /** Drops the regular probe, and extra ones that were sent before this time. */
  endPeriod(sentBeforeMs: number): void {
    this.regular = undefined;
    if (this.#extra.length === 0) return;
    this.#extra = this.#extra.filter(({ isOpen, sentAtMs }) => isOpen && sentAtMs >= sentBeforeMs);
  }

  /** Opens a probe of the next member. `cause`: the failed probe that leads to an extra one. */
  open(env: MembershipEnv, cause?: Probe): Probe | undefined {
    const { zones } = this.#view;
    let slot = cause === undefined ? (zones?.nextRemoteTarget(env.random) ?? -1) : -1;
    if (slot < 0) slot = this.#nextInOrder(env, cause);
    return this.#openAt(env, slot, cause !== undefined, cause?.receivedBefore);
  }

  /**
   * Opens an extra probe of the successor after a new suspicion. All members do that, so all
   * are probed at once. Random probes would miss one of ten crashed members for seconds.
   */
  openSweep(env: MembershipEnv): Probe | undefined {
    const { config, roster, suspicions } = this.#view;
    const isNew = env.now - suspicions.latestMs < config.probeIntervalMs;
    const sinceMs = env.now - (this.sweep?.sentAtMs ?? -Infinity);
    const isDue = isNew && sinceMs >= SWEEP_PERIODS * config.probeIntervalMs;
    return isDue && roster.live >= SWEEP_MEMBERS_MIN ? this.openSuccessor(env) : undefined;
  }

  /** Opens an extra probe of the next member in the ring that is not suspected. */
  openSuccessor(env: MembershipEnv): Probe | undefined {
    const { interner, roster, selfSlot, zones } = this.#view;
    if (selfSlot < 0) return undefined;
    let slot = selfSlot;
    while ((slot = interner.ring.neighborOf(slot, 1)) !== selfSlot) {
      const isAlive = roster.isLive(slot) && roster.status(slot) === 'alive';
      if (isAlive && (zones?.isLocal(slot) ?? true)) {
        return (this.sweep = this.#openAt(env, slot, true));
      }
    }
    return undefined;
  }

  /** Opens an extra probe of a live member. */
  openExtra(env: MembershipEnv, peer: Peer): Probe | undefined {
    if (!this.#view.isOtherMember(peer)) return undefined;
    return this.#openAt(env, this.#view.roster.slotOfPeer(peer), true);
  }

  #nextInOrder(env: MembershipEnv, cause: Probe | undefined): number {
    const { roster, selfSlot, zones } = this.#view;
    const { passes } = this.#order;
    const isInScope = zones?.probeScope(cause?.info);
    const next = this.#order.next(
      roster.capacity,
      env.random,
      (slot) =>
        slot !== selfSlot &&
        roster.isLive(slot) &&
        (isInScope === undefined || isInScope(slot)) &&
        (cause === undefined ? !this.#awaitsOthers(slot) : this.#isNew(slot)),
    );
    if (this.#order.passes !== passes) roster.startPass();
    return next;
  }

  #openAt(
    env: MembershipEnv,
    slot: number,
    isExtra: boolean,
    receivedBefore = this.#view.receivedCount,
  ): Probe | undefined {
    const info = slot < 0 ? undefined : this.#view.roster.info(slot);
    if (info === undefined) return undefined;
    const seq = this.#view.nextSeq();
    this.#view.nextSeq(); // For the stream ping.
    const probe = new Probe(seq, slot, info, env.now, receivedBefore, isExtra);
    if (isExtra) this.#extra = [...this.#extra, probe];
    else this.regular = probe;
    return probe;
  }

  /** True if its death waits for other accusers. A lone node must use its probes for those. */
  #awaitsOthers(slot: number): boolean {
    const { self, suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    if (suspicion === undefined || !suspicions.lacksAccusers(suspicion)) return false;
    return suspicion.update.accusers.some(({ by }) => by === self.name);
  }

  /** True if the member is neither suspected nor probed at present. */
  #isNew(slot: number): boolean {
    const isProbed = this.#extra.some((probe) => probe.slot === slot);
    return !isProbed && this.#view.roster.status(slot) === 'alive';
  }
}

/** Shared, because in a large simulation each empty list would cost memory. */
const NO_PROBES: readonly Probe[] = [];
/** Permanent suspicions add at most a fifth to the probes. */
const SWEEP_PERIODS = 5;
/** In a smaller cluster, the extra probes after a failure reach most members. */
const SWEEP_MEMBERS_MIN = 10;

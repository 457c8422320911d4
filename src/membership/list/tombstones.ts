import { BoundedMap } from '../../core/index.ts';
import { AGE_MS_MAX, type MemberUpdate } from '../members/member-info.ts';
import { compareUpdates } from '../members/merge-order.ts';
import type { SharedConfig } from '../contract/process-shared-data.ts';

/** End of each dead, left or evicted member, by slot. Old updates cannot resurrect them. */
export class Tombstones extends Map<number, number> {
  readonly #config: SharedConfig;
  /** Tombstones that left the member list early, by name. Their `peer` has lapsed. */
  #displaced: BoundedMap<string, DisplacedTombstone> | undefined;
  /** Slots of the deaths that this node only presumes. Created on first use. */
  #presumed: Set<number> | undefined;
  /** End of the youngest tombstone that was dropped because of the limit. */
  #droppedUntilMs = -Infinity;

  constructor(config: SharedConfig) {
    super();
    this.#config = config;
  }

  /** Time since the member's end, as sent in updates; 0 without a tombstone. */
  ageMs(slot: number, now: number): number {
    const endedAtMs = this.get(slot);
    return endedAtMs === undefined
      ? 0
      : Math.min(AGE_MS_MAX, Math.max(0, Math.floor(now - endedAtMs)));
  }

  /** True if a new tombstone of this age would be dropped again at the next expiry. */
  isTooOld(ageMs: number, now: number): boolean {
    const { tombstoneMs, tombstonesMax } = this.#config;
    if (ageMs > tombstoneMs) return true;
    return ageMs > 0 && this.size >= tombstonesMax && now - ageMs <= this.#droppedUntilMs;
  }

  /** Takes over an earlier end, so that the tombstone expires at all nodes at the same time. */
  backdate(slot: number, endedAtMs: number): void {
    const known = this.get(slot);
    if (known !== undefined && endedAtMs < known) this.set(slot, endedAtMs);
  }

  /** Remembers the end of a member that leaves the list early, for the rest of its time. */
  noteDisplaced(end: MemberUpdate, now: number, cause: DisplacedTombstone['cause']): void {
    const { tombstoneMs, tombstonesMax } = this.#config;
    this.#displaced ??= new BoundedMap(tombstonesMax);
    this.#displaced.set(end.info.name, { end, cause, untilMs: now - end.ageMs + tombstoneMs });
  }

  /** True if a displaced tombstone outranks the update. */
  outdates({ info, status }: MemberUpdate, now: number): boolean {
    const displaced = this.#displaced?.get(info.name);
    if (displaced === undefined || now > displaced.untilMs) return false;
    const { cause, end } = displaced;
    if (cause === 'absence') {
      // The generation may have come from a wrong clock, so it cannot order two instances.
      if (info.nodeId !== end.info.nodeId) return false;
      // A node that goes offline declares live members dead, and they never get to refute that.
      if (end.status === 'dead' && status === 'alive') return false;
    }
    return compareUpdates(info, status, end.info, end.status) < 0;
  }

  /** A presumed death isn't sent to others. */
  markPresumed(slot: number): void {
    (this.#presumed ??= new Set()).add(slot);
  }

  isPresumed(slot: number): boolean {
    return this.#presumed?.has(slot) === true;
  }

  get presumed(): number[] {
    return [...(this.#presumed ?? [])];
  }

  /** Turns all presumed deaths into ordinary ones. */
  confirmPresumed(): void {
    this.#presumed = undefined;
  }

  override delete(slot: number): boolean {
    this.#presumed?.delete(slot);
    return super.delete(slot);
  }

  override clear(): void {
    super.clear();
    this.#presumed = undefined;
    this.#displaced = undefined;
  }

  /**
   * Slots of the tombstones that are too old, and the oldest ones above the limit. Every node drops
   * the same ones, so push-pull doesn't keep passing them around.
   */
  *expired(now: number): Generator<number> {
    let surplus = this.size - this.#config.tombstonesMax;
    const entries = surplus > 0 ? [...this].sort((a, b) => a[1] - b[1]) : this;
    for (const [slot, endedAtMs] of entries) {
      const isSurplus = surplus-- > 0;
      if (isSurplus) this.#droppedUntilMs = endedAtMs;
      if (isSurplus || now - endedAtMs > this.#config.tombstoneMs) yield slot;
    }
  }
}

interface DisplacedTombstone {
  readonly end: MemberUpdate;
  /** A live member needed its route, or this node cleared its list after an absence. */
  readonly cause: 'book-full' | 'absence';
  readonly untilMs: number;
}

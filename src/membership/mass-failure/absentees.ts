/** The members that a census hasn't found yet, and what becomes of them in the member list. */
import { coverageMark, type Random } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { NO_ACCUSERS } from '../members/member-info.ts';
import type { MembershipView } from '../swim/membership-view.ts';

export class Absentees {
  size = 0;
  /** Slots of the members that have been found. */
  present: number[] = [];
  readonly #view: MembershipView;
  /** By slot. One byte each, because every node of a simulation has one for all members. */
  #marks = new Uint8Array(0);

  constructor(view: MembershipView) {
    this.#view = view;
  }

  has(slot: number): boolean {
    return this.#marks[slot] === ABSENT;
  }

  isPresent(slot: number): boolean {
    return this.#marks[slot] === PRESENT;
  }

  /** Returns a random present member in place of an absent one, if there is any. */
  substitute(slot: number, random: Random): number {
    if (!this.has(slot) || this.present.length === 0) return slot;
    const other = this.present[random.below(this.present.length)]!;
    return this.#view.roster.isLive(other) ? other : slot;
  }

  /** Marks all members as absent, except for those whose silence would prove nothing. */
  markAll(): void {
    const { broadcasts, roster, selfSlot, suspicions } = this.#view;
    this.#marks = new Uint8Array(roster.capacity);
    for (const slot of roster.liveSlots()) {
      if (slot === selfSlot || !this.#view.isSilenceTelling(slot)) continue;
      this.#marks[slot] = ABSENT;
      this.size++;
    }
    for (const [slot, { update }] of suspicions)
      if (this.#view.isHeldBack(slot, update)) broadcasts.delete(slot);
  }

  /** For a slot whose member is new, or has refuted. */
  unmark(slot: number): void {
    if (this.has(slot)) this.size--;
    this.#marks[slot] = UNCOUNTED;
  }

  /** Returns true if there are any. */
  findPresent(env: MembershipEnv, isPresent: (slot: number) => boolean): boolean {
    const found = this.#slots().filter(isPresent);
    for (const slot of found) {
      this.release(env, slot);
      this.#marks[slot] = PRESENT;
      this.present.push(slot);
    }
    return found.length > 0;
  }

  suspect(env: MembershipEnv): void {
    const { interner, roster, suspicions } = this.#view;
    const outage = this.size;
    const source = { from: env.self, broadcast: false, outage };
    for (const slot of this.#slots()) {
      const accusers = suspicions.get(slot)?.update.accusers;
      if (accusers !== undefined) {
        // Otherwise its few accusers would seem to be the only ones that can't reach it.
        const member = this.#view.member(slot)!;
        env.emit({
          type: 'member-suspected',
          member,
          accusers,
          path: undefined,
          again: true,
          outage,
        });
      } else if (roster.isLive(slot)) {
        const info = roster.info(slot)!;
        const update = { info, status: 'suspect', accusers: NO_ACCUSERS, ageMs: 0 } as const;
        this.#view.applyUpdate(env, interner.internUpdate(update), source);
      }
    }
  }

  /** @param isLost true if `lostAfterMs` has cut the suspicion short */
  declareDead(env: MembershipEnv, isLost: boolean): void {
    const { bursts, roster, self } = this.#view;
    const slots = this.#slots().filter((slot) => roster.isLive(slot));
    const source = { from: env.self, broadcast: false, isLost, outage: this.size };
    const accusers = [{ by: self.name, met: 'silence' }] as const;
    for (const slot of slots) {
      const info = roster.info(slot)!;
      this.#view.declareDead(env, { info, status: 'suspect', accusers, ageMs: 0 }, source);
    }
    this.#clear();
    if (slots.length === 0) return;
    coverageMark('census-verdict');
    bursts?.noteBlip(env); // A push-pull tells those that have missed the census.
  }

  releaseAll(env: MembershipEnv): void {
    for (const slot of this.#slots()) this.release(env, slot);
    this.#clear();
  }

  /** Hands a member back to SWIM. If only the census has suspected it, it needn't refute. */
  release(env: MembershipEnv, slot: number): void {
    const { broadcasts, roster, suspicions } = this.#view;
    this.unmark(slot);
    if (suspicions.get(slot)?.state === 'held') return this.#view.withdrawVerdict(env, slot);
    const isAccused = roster.status(slot) === 'dead' || suspicions.isAccused(slot);
    if (isAccused) broadcasts.push(env, slot, this.#view.updateFor(slot, env.now)!);
  }

  #slots(): number[] {
    const slots: number[] = [];
    for (let slot = 0; slot < this.#marks.length && slots.length < this.size; slot++)
      if (this.has(slot) && this.#view.roster.info(slot) !== undefined) slots.push(slot);
    return slots;
  }

  #clear(): void {
    [this.#marks, this.present, this.size] = [new Uint8Array(0), [], 0];
  }
}

const [UNCOUNTED, ABSENT, PRESENT] = [0, 1, 2];

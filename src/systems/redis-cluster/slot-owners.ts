import { NO_SLOTS, type SlotSet } from './slots.ts';

/** The owner of each slot in the view of one node. */
export class SlotOwners {
  readonly #owners = new Map<number, string>();
  readonly #slots = new Map<string, SlotSet>();

  /** Number of masters that own slots. Only they vote. */
  get masters(): number {
    return this.#slots.size;
  }

  /** Number of slots that have an owner. */
  get assigned(): number {
    return this.#owners.size;
  }

  ownerOf(slot: number): string | undefined {
    return this.#owners.get(slot);
  }

  hasSlots(name: string): boolean {
    return this.#slots.has(name);
  }

  slotsOf(name: string): SlotSet {
    return this.#slots.get(name) ?? NO_SLOTS;
  }

  assign(slots: Iterable<number>, name: string): void {
    const changed = new Map<string, SlotSet>([[name, this.slotsOf(name).slice()]]);
    for (const slot of slots) {
      const before = this.#owners.get(slot);
      if (before !== undefined) {
        if (!changed.has(before)) changed.set(before, this.slotsOf(before).slice());
        changed.get(before)![slot >> 3]! &= ~(1 << (slot & 7));
      }
      changed.get(name)![slot >> 3]! |= 1 << (slot & 7);
      this.#owners.set(slot, name);
    }
    for (const [owner, set] of changed) {
      if (set.some((byte) => byte !== 0)) this.#slots.set(owner, set);
      else this.#slots.delete(owner);
    }
  }
}

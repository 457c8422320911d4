import type { MemberTable } from '../members/member-table.ts';
import { Rendezvous } from '../members/rendezvous.ts';

/** The live members of one zone, and its relays. */
export class Zone {
  readonly name: string;
  readonly slots: number[] = [];
  /** Slot of the relay that this node last compared its data with. */
  comparedRelay = -1;
  readonly #roster: MemberTable;
  readonly #relayCount: number;
  readonly #suspects = new Set<number>();
  /** Computed on first use after a change. */
  #relays: readonly number[] | undefined;

  constructor(name: string, roster: MemberTable, relayCount: number) {
    this.name = name;
    this.#roster = roster;
    this.#relayCount = relayCount;
  }

  /** True if so many members are suspected that the zone needs the probes of other zones. */
  get isFailing(): boolean {
    return this.#suspects.size * 4 > this.slots.length;
  }

  /** Slots of the relays. Suspected and unsound members are chosen last. */
  get relays(): readonly number[] {
    if (this.#relays !== undefined) return this.#relays;
    const infos = this.slots.map((slot) => this.#roster.info(slot)!);
    const isUnfit = (slot: number): boolean =>
      this.#suspects.has(slot) || this.#roster.isUnsound(slot);
    return (this.#relays = new Rendezvous('relays', infos)
      .ranked(this.name)
      .map(({ slot }) => slot)
      .sort((a, b) => Number(isUnfit(a)) - Number(isUnfit(b)))
      .slice(0, this.#relayCount));
  }

  /** The relay with this rank. A small zone has one relay for several ranks. */
  relayAt(rank: number): number {
    return this.relays[rank % this.relays.length]!;
  }

  add(slot: number): void {
    this.slots.push(slot);
    if (this.#roster.status(slot) === 'suspect') this.#suspects.add(slot);
    this.#relays = undefined;
  }

  delete(slot: number): void {
    this.slots.splice(this.slots.indexOf(slot), 1);
    this.#suspects.delete(slot);
    this.#relays = undefined;
  }
}

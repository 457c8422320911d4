import { hashText } from '../../core/index.ts';

/**
 * The slots of all names, in a ring ordered by the names' hashes. The order is the same in every
 * process, and keeps the machines of one rack apart.
 */
export class NameRing {
  /** The interner's names, by slot. */
  readonly #names: readonly (string | undefined)[];
  #ring: { readonly slot: number; readonly hash: number }[] = [];
  /** Slots that have got a new name since the last lookup. */
  readonly #added = new Set<number>();
  /** Index into the ring, by slot. */
  #positions = new Int32Array(0);

  constructor(names: readonly (string | undefined)[]) {
    this.#names = names;
  }

  add(slot: number): void {
    this.#added.add(slot);
  }

  /** Returns the next or the previous slot, which may be free by now. */
  neighborOf(slot: number, direction: 1 | -1): number {
    if (this.#added.size > 0) this.#update();
    return this.#ring.at((this.#positions[slot]! + direction) % this.#ring.length)!.slot;
  }

  #update(): void {
    const ring = this.#ring.filter(
      ({ slot }) => this.#names[slot] !== undefined && !this.#added.has(slot),
    );
    for (const slot of this.#added) {
      const name = this.#names[slot];
      if (name !== undefined) ring.push({ slot, hash: hashText(name) });
    }
    this.#added.clear();
    this.#ring = ring.sort((a, b) => a.hash - b.hash); // Linear, as all but the end is sorted.
    this.#positions = new Int32Array(this.#names.length);
    for (const [position, { slot }] of ring.entries()) this.#positions[slot] = position;
  }
}

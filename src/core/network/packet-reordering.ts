import { UsageError } from '../errors.ts';
import type { Random } from '../random.ts';
import { FaultProbability } from './fault-probability.ts';

/**
 * Delays some packets, so that later ones overtake them, and duplicates some. Streams are not
 * affected, because TCP hides both.
 *
 * Each decision draws three random values, so a change of one fraction does not change later ones.
 */
export class PacketReordering<Place> {
  readonly #duplication = new FaultProbability<Place>('duplication');
  readonly #reordering = new FaultProbability<Place>('reordering');
  #heldMsMax = 0;
  #isOn = false;
  readonly #heldMsMaxAt = new Map<Place, number>();

  /** A field, not computed, because it is read for each packet. */
  get isOn(): boolean {
    return this.#isOn;
  }

  setDuplication(fraction: number, place?: Place): void {
    this.#duplication.set(fraction, place);
    this.#updateIsOn();
  }

  /** Sets the fraction of delayed packets. Each delay is a random time below `byMs`. */
  setReordering(fraction: number, byMs: number, place?: Place): void {
    if (!(byMs >= 0 && byMs < Infinity)) {
      throw new UsageError(
        'BAD_OPTION',
        `reordering: expected 0 or more milliseconds, not ${byMs}`,
      );
    }
    this.#reordering.set(fraction, place);
    if (place === undefined) this.#heldMsMax = byMs;
    else if (fraction === 0) this.#heldMsMaxAt.delete(place);
    else this.#heldMsMaxAt.set(place, byMs);
    this.#updateIsOn();
  }

  decide(from: Place, to: Place, random: Random): { heldMs: number; isDuplicated: boolean } {
    const isHeld = random.float() < this.#reordering.between(from, to);
    const share = random.float();
    const isDuplicated = random.float() < this.#duplication.between(from, to);
    return { heldMs: isHeld ? share * this.#heldMsMaxBetween(from, to) : 0, isDuplicated };
  }

  #updateIsOn(): void {
    this.#isOn = this.#duplication.isOn || this.#reordering.isOn;
  }

  #heldMsMaxBetween(from: Place, to: Place): number {
    const at = this.#heldMsMaxAt;
    return Math.max(this.#heldMsMax, at.get(from) ?? 0, at.get(to) ?? 0);
  }
}

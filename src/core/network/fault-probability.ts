import { UsageError } from '../errors.ts';

/** Probability of one kind of network fault: for all traffic, and in addition for single places. */
export class FaultProbability<Place> {
  readonly #name: string;
  #everywhere = 0;
  readonly #at = new Map<Place, number>();

  /** @param name for error messages */
  constructor(name: string) {
    this.#name = name;
  }

  get isOn(): boolean {
    return this.#everywhere > 0 || this.#at.size > 0;
  }

  /** Sets the probability for all traffic, or for the traffic of one place. */
  set(fraction: number, place?: Place): void {
    if (!(fraction >= 0 && fraction <= 1)) {
      throw new UsageError(
        'BAD_OPTION',
        `${this.#name}: expected a fraction from 0 to 1, not ${fraction}`,
      );
    }
    if (place === undefined) this.#everywhere = fraction;
    else if (fraction === 0) this.#at.delete(place);
    else this.#at.set(place, fraction);
  }

  /** Returns the probability between two places. The three causes are independent. */
  between(from: Place, to: Place): number {
    if (this.#at.size === 0) return this.#everywhere;
    const noFault =
      (1 - this.#everywhere) * (1 - (this.#at.get(from) ?? 0)) * (1 - (this.#at.get(to) ?? 0));
    return 1 - noFault;
  }
}

import { partitionPoint } from '../../core/partition-point.ts';

/** A value that changes over time. */
export class TimeSeries<T> {
  readonly #times = [-Infinity];
  readonly #values: T[];

  constructor(initial: T) {
    this.#values = [initial];
  }

  get latest(): T {
    return this.#values.at(-1)!;
  }

  /** Each new value with its time. */
  get changes(): (readonly [atMs: number, value: T])[] {
    return this.#times.map((atMs, i) => [atMs, this.#values[i]!] as const).slice(1);
  }

  /** Records a value. Times never decrease. */
  add(atMs: number, value: T): void {
    if (value === this.latest) return;
    if (this.#times.at(-1) === atMs) this.#values.pop();
    else this.#times.push(atMs);
    this.#values.push(value);
  }

  at(atMs: number): T {
    return this.#values[countUntil(this.#times, atMs) - 1]!;
  }
}

/** Returns how many of these ascending times are not later than `atMs`. */
export function countUntil(times: readonly number[], atMs: number): number {
  return partitionPoint(times, (ms) => ms <= atMs);
}

import { Progress } from './progress.ts';

export interface Faults {
  /** Messages that the system has reported as lost. */
  inGaps: number;
  /** Messages that had not arrived when a later one did. */
  skipped: number;
  /** Messages that arrived again, or after a later one. */
  repeated: number;
}

/** Checks that the messages of one sender, numbered from 0, arrive once and in order. */
export class Deliveries {
  /** Number of the first message that has neither arrived nor been counted as a fault. */
  readonly progress = new Progress();
  readonly faults: Faults = { inGaps: 0, skipped: 0, repeated: 0 };
  /** Number of the next message of each key. */
  readonly #next: Float64Array;

  /** @param keys used in turn; only the messages of one key have an order */
  constructor(keys = 1) {
    this.#next = Float64Array.from({ length: keys }, (_, key) => key);
  }

  add(number: number): void {
    const next = this.#next;
    const key = number % next.length;
    if (number < next[key]!) {
      this.faults.repeated++;
      return;
    }
    this.faults.skipped += (number - next[key]!) / next.length;
    next[key] = number + next.length;
    let complete = this.progress.count;
    while (next[complete % next.length]! > complete) complete++;
    this.progress.advanceTo(complete);
  }

  addGap(first: number, last: number): void {
    this.faults.inGaps += last - first + 1;
    for (let number = first; number <= last; number++) this.add(number);
  }
}

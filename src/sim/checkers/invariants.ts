import { BROKEN } from '../../core/index.ts';
import type { Checker, Observed, Report } from './checker.ts';

/** Fails if any code reports a violated invariant by calling `invariantBroken`. */
export class Invariants implements Checker {
  readonly name = 'invariants';
  readonly #marks: ReadonlyMap<string, number>;

  /** @param marks the run's coverage marks */
  constructor(marks: ReadonlyMap<string, number>) {
    this.#marks = marks;
  }

  observe(_run: Observed, report: Report): void {
    for (const mark of this.#marks.keys()) {
      if (mark.startsWith(BROKEN)) report('', mark.slice(BROKEN.length));
    }
  }
}

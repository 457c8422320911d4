import type { Checker, Observed, Report } from './checker.ts';

/**
 * Bounded resources: each count reported by `holdings` stays within its limit, and pending timers
 * never exceed `timersMax`. Timers are never cancelled, so a protocol that sets too many would run
 * out of memory.
 */
export class Bounded implements Checker {
  readonly name = 'bounded';
  readonly #timersMax: number;

  constructor(options: { readonly timersMax: number }) {
    this.#timersMax = options.timersMax;
  }

  observe(run: Observed, report: Report): void {
    for (const node of run.nodes) {
      if (!node.isUp) continue;
      for (const { what, count, countMax } of node.holdings()) {
        if (count > countMax) report(node.name, `it holds more than ${countMax} ${what}`);
      }
      if (node.timers() > this.#timersMax) {
        report(node.name, `more than ${this.#timersMax} timers are pending`);
      }
    }
  }
}

import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';

/** Shorter queues than those between two samples hardly matter. */
const SAMPLE_MS = 1000;

/** Samples the broadcast queues of all nodes: member updates that wait to be sent. */
export class LongestQueue {
  readonly #run: ObservedRun;
  /** Undefined if the design reports no such queue. */
  length: number | undefined;

  constructor(run: ObservedRun) {
    this.#run = run;
    this.#sampleLater();
  }

  #sampleLater(): void {
    this.#run.at(this.#run.elapsedMs + SAMPLE_MS, () => {
      for (const host of this.#run.hosts) {
        if (host.isUp) this.#sample(host.protocol.holdings?.()); // It throws before the start.
      }
      this.#sampleLater();
    });
  }

  #sample(usage: Iterable<{ readonly what: string; readonly count: number }> = []): void {
    for (const { what, count } of usage) {
      if (what === 'queued updates') this.length = Math.max(this.length ?? 0, count);
    }
  }
}

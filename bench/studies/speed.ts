/**
 * Standard load to measure the speed of the simulator and of a design: many converged nodes with
 * packet loss, first without failures, then with many crashes at once.
 *
 * This folder has no clock, so the caller measures the wall time of each phase.
 */
import { UsageError, Xoshiro128 } from '../../src/core/index.ts';
import type { Tuning } from '../../src/lab/designs/adapter.ts';
import { openTrial, type DesignName, type Trial } from '../../src/lab/designs/trial.ts';

export interface SpeedOptions {
  readonly design: DesignName;
  readonly seed: number;
  /** Default 2,000. */
  readonly nodes?: number;
  /** Default 0.05. */
  readonly loss?: number;
  /** Number of processes that crash at 10 s; default 10. */
  readonly crash?: number;
  /** Default 120. */
  readonly seconds?: number;
  readonly tuning?: Tuning;
}

export interface SpeedPhase {
  readonly events: number;
  readonly virtualSeconds: number;
  readonly eventsPerNodePerSecond: number;
}

const QUIET_SECONDS = 10;

/** Call `quiet` and then `storm`, each once. */
export class SimulatorBenchmark {
  readonly #trial: Trial;
  readonly #crash: number;
  readonly #seconds: number;
  readonly #random: Xoshiro128;

  constructor(options: SpeedOptions) {
    const { design, seed, nodes = 2000, loss = 0.05, crash = 10, seconds = 120 } = options;
    if (crash >= nodes || seconds <= QUIET_SECONDS) {
      throw new UsageError(
        'BAD_OPTION',
        `a node must survive the crash, and the run must last longer than ${QUIET_SECONDS} s`,
      );
    }
    const { tuning = {} } = options;
    this.#crash = crash;
    this.#seconds = seconds;
    this.#random = new Xoshiro128(seed, 'crashes');
    this.#trial = openTrial({ design, nodes, loss, seed, start: 'converged', tuning });
  }

  /** Runs the first ten seconds, without failures. */
  quiet(): SpeedPhase {
    return this.#runTo(QUIET_SECONDS);
  }

  /** Crashes the nodes and runs for the remaining time. */
  storm(): SpeedPhase {
    const up = Array.from({ length: this.#trial.size }, (_, node) => node);
    for (let i = 0; i < this.#crash; i++) {
      const [victim] = up.splice(this.#random.below(up.length), 1);
      this.#trial.apply({ type: 'crash', node: this.#trial.nameOf(victim!) });
    }
    return this.#runTo(this.#seconds);
  }

  get traceHash(): string {
    return this.#trial.traceHash;
  }

  #runTo(seconds: number): SpeedPhase {
    const { counters, size, elapsedMs } = this.#trial;
    const before = counters.events;
    this.#trial.runUntil(seconds * 1000);
    const events = counters.events - before;
    const virtualSeconds = seconds - elapsedMs / 1000;
    return { events, virtualSeconds, eventsPerNodePerSecond: events / size / virtualSeconds };
  }
}

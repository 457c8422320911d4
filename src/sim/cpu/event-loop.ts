import { Fifo } from '../../core/limits/fifo.ts';

export interface Clock {
  readonly now: number;
  runAfter(delayMs: number, run: () => void): void;
}

/** The cores that event loops compete for. */
export interface Cores {
  readonly count: number;
  /** Loops that are computing now. */
  users: number;
}

/**
 * One process. It runs its tasks in order, and is busy after each for the time that the task cost.
 * Meanwhile messages and timers wait, which is how a protocol notices the load.
 */
export class EventLoop {
  /** Share of a core for each period. */
  quota: number;
  readonly #clock: Clock;
  readonly #cores: Cores;
  readonly #tasks = new Fifo<() => void>();
  #isIdle = true;
  /** Work that has been done, but whose time hasn't passed yet. */
  #owedMs = 0;
  /** The used part of the quota, and the end of its period. */
  #usedMs = 0;
  #periodEndMs: number;

  constructor(clock: Clock, cores: Cores, quota: number) {
    this.#clock = clock;
    this.#cores = cores;
    this.quota = quota;
    this.#periodEndMs = clock.now; // The periods of different machines aren't aligned.
  }

  /** Call it before `push` and `spend`. Returns false if the loop was running already. */
  wake(): boolean {
    if (!this.#isIdle) return false;
    this.#isIdle = false;
    this.#clock.runAfter(0, this.#step);
    return true;
  }

  push(task: () => void): void {
    this.#tasks.push(task);
  }

  spend(ms: number): void {
    this.#owedMs += ms;
  }

  readonly #step = (): void => {
    while (this.#owedMs === 0 && this.#tasks.length > 0) this.#tasks.shift()!();
    if (this.#owedMs === 0) this.#isIdle = true;
    else this.#compute();
  };

  #compute(): void {
    const { now } = this.#clock;
    if (now >= this.#periodEndMs) {
      this.#periodEndMs += PERIOD_MS * (1 + Math.floor((now - this.#periodEndMs) / PERIOD_MS));
      this.#usedMs = 0;
    }
    const leftMs = this.quota < 1 ? this.quota * PERIOD_MS - this.#usedMs : Infinity;
    if (leftMs < EPSILON_MS)
      return this.#clock.runAfter(this.#periodEndMs - now + EPSILON_MS, this.#step);
    const sliceMs = Math.min(this.#owedMs, leftMs, SLICE_MS);
    this.#owedMs -= sliceMs;
    this.#usedMs += sliceMs;
    const slowdown = Math.max(1, ++this.#cores.users / this.#cores.count);
    this.#clock.runAfter(sliceMs * slowdown, this.#endSlice);
  }

  readonly #endSlice = (): void => {
    this.#cores.users--;
    this.#step();
  };
}

/** The period of Linux's CPU quotas. */
const PERIOD_MS = 100;
/** A long task notices this soon that more or fewer processes share the cores. */
const SLICE_MS = 5;
/** Larger than the last digit of a time. */
const EPSILON_MS = 0.001;

import type { Signal } from '../../cluster/io.ts';
import { HearsayError } from '../../core/index.ts';
import { createAbortController } from '../../membership/api/node-handle.ts';
import type { VirtualClockDriver } from './virtual-clock-driver.ts';
import { WorldPromise } from './world-promise.ts';

/** Clock of a machine. */
export interface Clock {
  /** Milliseconds since the start of the world, by this clock. */
  now(): number;
  /** Runs a function when this clock has advanced by `delayMs`. */
  after(delayMs: number, run: () => void): void;
}

/**
 * One run of a program, from its call to its crash. All input of the program passes through it.
 * After the crash, promises never settle and listeners are not called.
 */
export class ProgramRun {
  readonly #clock: Clock;
  readonly #driver: VirtualClockDriver;
  readonly #controller = createAbortController();
  readonly #timeHolds = new Set<object>();
  #isAlive = true;
  /** Tasks that wait, in order, while the process is paused. */
  #waiting: (() => void)[] | undefined;

  constructor(clock: Clock, driver: VirtualClockDriver) {
    this.#clock = clock;
    this.#driver = driver;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get signal(): Signal {
    return this.#controller.signal;
  }

  /** Runs code of the program, or queues it while the process is paused. */
  deliver(run: () => void): void {
    if (!this.#isAlive) return;
    if (this.#waiting !== undefined) {
      this.#waiting.push(run);
      return;
    }
    this.#driver.noteProgramRun();
    run();
  }

  now(): number {
    return this.#clock.now();
  }

  after(delayMs: number, callback: () => void): () => void {
    let isCancelled = false;
    // A timer can also be cancelled while it waits for the end of a pause.
    const run = (): void => {
      if (!isCancelled) callback();
    };
    this.#clock.after(delayMs, () => {
      if (!isCancelled) this.deliver(run);
    });
    return () => {
      isCancelled = true;
    };
  }

  promise<T>(promise: Promise<T>): WorldPromise<T> {
    return WorldPromise.from(promise, this.#driver, () => this.#isAlive);
  }

  /** Stops virtual time until a real promise has settled. */
  external<T>(promise: Promise<T>): WorldPromise<T> {
    const hold = {};
    if (this.#isAlive) {
      this.#timeHolds.add(hold);
      this.#driver.holdTime(hold);
    }
    const release = (): void => {
      this.#timeHolds.delete(hold);
      this.#driver.releaseTime(hold);
    };
    promise.then(release, release);
    return this.promise(promise);
  }

  pause(): void {
    this.#waiting ??= [];
  }

  /** Runs `resumeNodes` before the queued tasks, because messages come before overdue timers. */
  resume(resumeNodes: () => void): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    resumeNodes();
    for (const run of waiting) this.deliver(run);
  }

  /** Ends the run after a crash, or when the world is closed. */
  end(why: string): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#waiting = undefined;
    for (const hold of this.#timeHolds) this.#driver.releaseTime(hold);
    this.#timeHolds.clear();
    this.#controller.abort(new HearsayError('ABORTED', why));
  }
}

/**
 * Moves virtual time, and lets the code of the programs keep up with it.
 *
 * After each event that reached a program, the driver waits for one turn of the event loop. By then
 * all microtasks caused by the event have run. Most events are packets and timers of the protocol,
 * which reach no program and need no pause.
 */
import { HearsayError, UsageError } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';

async function eventLoopTurn(): Promise<void> {
  return new Promise((resolve) => nextTurn(resolve));
}

/** The part of a simulation that the driver needs. */
export interface DrivenSimulation {
  readonly elapsedMs: number;
  runUntil(holds: () => boolean, maxMs: number): boolean;
}

export class VirtualClockDriver {
  readonly #simulation: DrivenSimulation;
  /** Checks the world after each turn. An error ends the run. */
  readonly #checkWorld: () => void;
  readonly #timeHolds = new Set<object>();
  #onReleased: () => void = () => {};
  #hasProgramRun = false;
  #isRunning = false;
  /** Number of calls of `run`. */
  #runs = 0;

  constructor(simulation: DrivenSimulation, checkWorld: () => void) {
    this.#simulation = simulation;
    this.#checkWorld = checkWorld;
  }

  /** Notes that a program was called, so that its code runs before the next event. */
  noteProgramRun(): void {
    this.#hasProgramRun = true;
  }

  /** Stops time until `releaseTime` is called for the same object. */
  holdTime(what: object): void {
    this.#timeHolds.add(what);
  }

  releaseTime(what: object): void {
    this.#timeHolds.delete(what);
    if (this.#timeHolds.size === 0) this.#onReleased();
  }

  /** Runs until a condition holds. Returns false after `maxMs`. */
  async run(holds: () => boolean, maxMs: number): Promise<boolean> {
    if (!(Number.isFinite(maxMs) && maxMs >= 0)) {
      const text = `expected 0 or more milliseconds, not ${maxMs} (${typeof maxMs})`;
      throw new UsageError('BAD_OPTION', text);
    }
    if (this.#isRunning) {
      throw new UsageError(
        'BAD_OPTION',
        'this world is already running: await each run before starting the next',
      );
    }
    this.#isRunning = true;
    this.#runs++;
    const realTimers = countRealTimers();
    try {
      const endMs = this.#simulation.elapsedMs + maxMs;
      do {
        await this.#waitForPrograms();
        this.#checkWorld();
        if (holds()) return true;
        this.#hasProgramRun = false;
      } while (
        this.#simulation.runUntil(() => this.#hasProgramRun || holds(), this.#leftMs(endMs))
      );
      return false;
    } finally {
      this.#isRunning = false;
      if (countRealTimers() > realTimers) warnOfRealTimer();
    }
  }

  /** Calls `onStuck` if a program awaits a promise while time stands still. */
  expectRunning(onStuck: (error: HearsayError) => void): void {
    if (this.#isRunning) return;
    const runs = this.#runs;
    nextTurn(() => {
      if (runs === this.#runs) onStuck(timeStandsStillError());
    });
  }

  async #waitForPrograms(): Promise<void> {
    await eventLoopTurn();
    while (this.#timeHolds.size > 0) {
      await new Promise<void>((resolve) => {
        this.#onReleased = resolve;
      });
      await eventLoopTurn();
    }
  }

  #leftMs(endMs: number): number {
    return Math.max(0, endMs - this.#simulation.elapsedMs);
  }
}

function timeStandsStillError(): HearsayError {
  const text =
    'a promise from a simulated world was awaited, but the world is not running: ' +
    'use `await world.until(promise)`, as in `await world.until(cluster.map.set(key, value))`, ' +
    'or call `await world.run(ms)` first';
  return new HearsayError('TIME_STANDS_STILL', text);
}

/** Calls back in the next turn of the event loop, also while fake timers replace `setImmediate`. */
function nextTurn(callback: () => void): void {
  callbacks.push(callback);
  channel ??= openChannel();
  channel.port1.ref?.();
  channel.port2.postMessage(undefined);
}

const callbacks = new Fifo<() => void>();
let channel: Channel | undefined;

function openChannel(): Channel {
  const opened = new MessageChannel();
  opened.port1.addEventListener('message', () => {
    const callback = callbacks.shift();
    // An open port would keep the process alive.
    if (callbacks.length === 0) opened.port1.unref?.();
    callback?.();
  });
  opened.port1.start();
  return opened;
}

interface Port {
  addEventListener(type: 'message', listener: () => void): void;
  start(): void;
  postMessage(message: unknown): void;
  /** Only in Node.js. */
  ref?(): void;
  unref?(): void;
}

interface Channel {
  readonly port1: Port;
  readonly port2: Port;
}

declare const MessageChannel: new () => Channel;

// Finds programs of a world that wait for a real timer, which the time of the world ignores.

interface NodeProcess {
  getActiveResourcesInfo?(): readonly string[];
  emitWarning?(text: string, options: { readonly code: string }): void;
}

declare const process: NodeProcess | undefined;
const node = typeof process === 'undefined' ? undefined : process;

const TEXT =
  'setTimeout was called while a simulated world was running, but it does not follow simulated ' +
  'time: use `io.sleep(ms)` in its programs, and `io.external(promise)` for work outside the ' +
  'world';

let hasWarned = false;

/** Number of timers that keep the process alive; 0 outside Node.js. */
function countRealTimers(): number {
  const resources = node?.getActiveResourcesInfo?.() ?? [];
  return resources.filter((type) => type === 'Timeout').length;
}

function warnOfRealTimer(): void {
  if (!hasWarned) node?.emitWarning?.(TEXT, { code: 'HEARSAY_REAL_TIMER' });
  hasWarned = true;
}

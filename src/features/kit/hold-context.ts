/** Knows the functions of locks, singletons and jobs that are running, and which one is calling. */
import type { Hold } from './lock-cover.ts';

export interface ContextPlatform {
  /** Follows a function through its `await`s. */
  createContext?<T>(): AsyncContext<T> | undefined;
  /** Like `after`, but a late call does not wait for input. It does not keep the process alive. */
  beforeInput?(delayMs: number, callback: () => void): void;
}

/** Part of the `AsyncLocalStorage` of Node.js. */
export interface AsyncContext<T> {
  run<R>(store: T, run: () => R): R;
  getStore(): T | undefined;
  disable(): void;
}

export class HoldContext {
  readonly running = new Set<Hold>();
  jobCount = 0;
  readonly #platform: ContextPlatform;
  #context: AsyncContext<readonly Hold[]> | undefined;
  #isDisabling = false;

  constructor(platform: ContextPlatform) {
    this.#platform = platform;
  }

  /** False in a browser. */
  get isAvailable(): boolean {
    return (this.#context ??= this.#platform.createContext?.()) !== undefined;
  }

  /** The holds inside whose functions the present code runs. */
  get enclosing(): readonly Hold[] {
    const holds = this.running.size === 0 ? undefined : this.#context?.getStore();
    return holds?.filter((hold) => this.running.has(hold)) ?? NONE;
  }

  /** Call `end` when the function has finished. */
  run<T>(hold: Hold, run: () => T): T {
    const holds = [...this.enclosing, hold];
    this.running.add(hold);
    if (hold.id === undefined) this.jobCount++;
    return this.isAvailable ? this.#context!.run(holds, run) : run();
  }

  /** The context slows every promise of the process, so it's turned off when nothing is held. */
  end(hold: Hold): void {
    this.running.delete(hold);
    if (hold.id === undefined) this.jobCount--;
    if (this.#isDisabling || this.running.size > 0) return;
    this.#isDisabling = true;
    this.#platform.beforeInput?.(DISABLE_MS, () => {
      this.#isDisabling = false;
      if (this.running.size === 0) this.#context?.disable();
    });
  }
}

const NONE: readonly Hold[] = [];
/** Not at once, because turning the context off and on costs as much as a lock. */
const DISABLE_MS = 10;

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
  /** Those whose functions run, and that haven't been released. */
  readonly held = new Set<Hold>();
  jobCount = 0;
  handleCount = 0;
  readonly #platform: ContextPlatform;
  #context: AsyncContext<readonly Hold[]> | undefined;
  /** Functions that run. One may hang for good after its release. */
  #runningCount = 0;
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
    const holds = this.#runningCount === 0 ? undefined : this.#context?.getStore();
    return holds?.filter(({ isRunning }) => isRunning) ?? NONE;
  }

  /** Call `end` when the function has finished. */
  run<T>(hold: Hold, run: () => T): T {
    const holds = [...this.enclosing, hold];
    hold.isRunning = true;
    this.#runningCount++;
    this.held.add(hold);
    this.#count(hold, 1);
    return this.isAvailable ? this.#context!.run(holds, run) : run();
  }

  release(hold: Hold): void {
    if (this.held.delete(hold)) this.#count(hold, -1);
  }

  /** The context slows every promise of the process, so it's turned off when nothing is held. */
  end(hold: Hold): void {
    hold.isRunning = false;
    this.release(hold);
    if (--this.#runningCount > 0 || this.#isDisabling) return;
    this.#isDisabling = true;
    this.#platform.beforeInput?.(DISABLE_MS, () => {
      this.#isDisabling = false;
      if (this.#runningCount === 0) this.#context?.disable();
    });
  }

  #count({ id, isHandle }: Hold, by: 1 | -1): void {
    if (id === undefined) this.jobCount += by;
    if (isHandle) this.handleCount += by;
  }
}

const NONE: readonly Hold[] = [];
/** Not at once, because turning the context off and on costs as much as a lock. */
const DISABLE_MS = 10;

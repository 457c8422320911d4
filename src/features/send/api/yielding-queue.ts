import { Fifo } from '../../../core/limits/fifo.ts';
import type { NodeHandle } from '../../../membership/api/node-handle.ts';

/**
 * Runs steps in order, and lets the event loop read its sockets when they take long. Handlers that
 * start each other in microtasks would otherwise keep this node from answering probes.
 */
export class YieldingQueue {
  readonly #platform: NodeHandle['platform'];
  readonly #steps = new Fifo<() => void>();
  #isActive = false;

  constructor(platform: NodeHandle['platform']) {
    this.#platform = platform;
  }

  /** Runs `step` in a microtask at the earliest. */
  push(step: () => void): void {
    this.#steps.push(step);
    if (this.#isActive) return;
    this.#isActive = true;
    void Promise.resolve().then(this.#resume);
  }

  /** Runs `step` now if it can. */
  run(step: () => void): void {
    if (this.#isActive || this.#platform.yieldIfBusy?.()) this.push(step);
    else step();
  }

  readonly #resume = (): void => {
    while (this.#steps.length > 0) {
      const pause = this.#platform.yieldIfBusy?.();
      if (pause !== undefined) return void pause.then(this.#resume);
      this.#steps.shift()!();
    }
    this.#isActive = false;
  };
}

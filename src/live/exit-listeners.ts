import type { Cluster } from '../cluster/cluster.ts';

type ExitListener = (code: number) => void;

/** Lets all nodes share one listener of the process, because Node.js warns of more than ten. */
export class ExitListeners {
  readonly #event: 'exit' | 'beforeExit';
  readonly #listeners = new Set<ExitListener>();

  constructor(event: 'exit' | 'beforeExit') {
    this.#event = event;
  }

  /** Calls `listener` if the process ends while the node is a member, once for each join. */
  add(cluster: Cluster, listener: ExitListener): void {
    cluster.on('joined', () => {
      this.#listeners.add(listener);
      process.off(this.#event, this.#callAll).on(this.#event, this.#callAll);
    });
    cluster.on('closed', () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) process.off(this.#event, this.#callAll);
    });
  }

  readonly #callAll: ExitListener = (code) => {
    for (const listener of this.#listeners) {
      this.#listeners.delete(listener);
      listener(code);
    }
  };
}

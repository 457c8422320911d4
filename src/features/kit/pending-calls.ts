import { stoppedError } from '../../core/index.ts';
import type { FeatureHandle } from './feature-handle.ts';
import type { EnvOf, Feature } from './feature.ts';

/** Commands that wait for an event of the protocol. They reject if the instance ends first. */
export class PendingCalls<F extends Feature, R> {
  readonly #handle: FeatureHandle<F>;
  readonly #what: string;
  readonly #resolvers = new Map<number, (result: R | undefined) => void>();
  #lastId = 0;

  constructor(handle: FeatureHandle<F>, what: string) {
    this.#handle = handle;
    this.#what = what;
    handle.node.events.on('instance-ended', () => {
      for (const resolve of this.#resolvers.values()) resolve(undefined);
    });
  }

  get size(): number {
    return this.#resolvers.size;
  }

  async start(run: (feature: F, env: EnvOf<F>, id: number) => void): Promise<R> {
    const id = ++this.#lastId;
    try {
      const result = await new Promise<R | undefined>((resolve) => {
        this.#resolvers.set(id, resolve);
        this.#handle.command(this.#what, (feature, env) => run(feature, env, id));
      });
      if (result === undefined) throw stoppedError(this.#what);
      return result;
    } finally {
      this.#resolvers.delete(id);
    }
  }

  resolve(id: number, result: R): void {
    this.#resolvers.get(id)?.(result);
  }
}

import { stoppedError } from '../../core/index.ts';
import { SerialMap } from '../../core/limits/serial-map.ts';
import type { FeatureHandle } from './feature-handle.ts';
import type { EnvOf, Feature } from './feature.ts';

/** Commands that wait for an event of the protocol. They reject if the instance ends first. */
export class PendingCalls<F extends Feature, R> {
  readonly #handle: FeatureHandle<F>;
  readonly #what: string;
  readonly #calls = new SerialMap<{ resolve(result: R): void; reject(error: unknown): void }>();
  #lastId = 0;

  constructor(handle: FeatureHandle<F>, what: string) {
    this.#handle = handle;
    this.#what = what;
    handle.node.events.on('instance-ended', () => {
      for (const id of this.#calls.keys()) this.#calls.take(id)!.reject(stoppedError(what));
    });
  }

  get size(): number {
    return this.#calls.size;
  }

  start(run: (feature: F, env: EnvOf<F>, id: number) => void): Promise<R> {
    const id = ++this.#lastId;
    return new Promise<R>((resolve, reject) => {
      this.#calls.add(id, { resolve, reject });
      try {
        this.#handle.command(this.#what, (feature, env) => run(feature, env, id));
      } catch (error) {
        this.#calls.take(id);
        throw error;
      }
    });
  }

  resolve(id: number, result: R): void {
    this.#calls.take(id)?.resolve(result);
  }
}

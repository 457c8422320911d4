import { Xoshiro128, type Protocol } from '../../core/index.ts';
import type { SimLifecycle } from './sim-lifecycle.ts';
import { NodeState, type SimNode } from './sim-node.ts';
import type { SimWorld } from './world.ts';

/** Replaces the logs of running nodes with snapshots of their protocols, at random times. */
export class NodeLogCompactor<P extends Protocol<M, E>, M, E> {
  readonly #world: SimWorld<P, E>;
  readonly #lifecycle: SimLifecycle<P, M, E>;
  readonly #everyMs: number;

  constructor(world: SimWorld<P, E>, lifecycle: SimLifecycle<P, M, E>, everyMs: number) {
    this.#world = world;
    this.#lifecycle = lifecycle;
    this.#everyMs = everyMs;
  }

  /** Draws each interval between 0.5 and 1.5 times the mean, from a random stream of its own. */
  schedule(node: SimNode<P, E>): void {
    const random = new Xoshiro128(this.#world.seed, `compaction of ${node.name}`);
    const scheduleNext = (): void => {
      this.#world.runAfter((0.5 + random.float()) * this.#everyMs, () => {
        if (node.state === NodeState.Up) this.#lifecycle.compactLog(node);
        scheduleNext();
      });
    };
    scheduleNext();
  }
}

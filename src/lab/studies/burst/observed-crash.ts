import { isLive } from '../../../core/index.ts';
import type { BurstCluster } from './burst-cluster.ts';

/** Crashes a member, and tracks who lists it as live. A late update can make it live again. */
export class ObservedCrash {
  readonly atMs: number;
  readonly #cluster: BurstCluster;
  readonly #node: number;
  readonly #unaware: Set<number>;
  #lastLearnedMs: number;

  constructor(cluster: BurstCluster, node: number) {
    const { trial } = cluster;
    const name = trial.nameOf(node);
    cluster.fail(node, 'crash');
    this.atMs = this.#lastLearnedMs = trial.elapsedMs;
    this.#cluster = cluster;
    this.#node = node;
    this.#unaware = new Set(cluster.members.filter((viewer) => cluster.listsAsLive(viewer, node)));
    trial.watch((viewer, change) => {
      if (change?.name !== name || !cluster.isMember(viewer)) return;
      if (isLive(change.verdict)) this.#unaware.add(viewer);
      else if (this.#unaware.delete(viewer)) this.#lastLearnedMs = trial.elapsedMs;
    });
  }

  /** Returns the time since which no member lists it as live, or null while one does. */
  knownSinceMs(): number | null {
    for (const viewer of this.#unaware) {
      if (this.#cluster.isMember(viewer) && this.#cluster.listsAsLive(viewer, this.#node))
        return null;
      this.#unaware.delete(viewer); // It left before it learned of the crash.
    }
    return this.#lastLearnedMs;
  }
}

import { isLive } from '../../../core/index.ts';
import { nodesBetween } from '../../designs/list-agreement.ts';
import { ChangeSpread } from '../../measures/change-spread.ts';
import type { BurstCluster } from './burst-cluster.ts';

/** Crashes a member, and tracks who lists it as live. A late update can make it live again. */
export class ObservedCrash {
  readonly atMs: number;
  readonly #cluster: BurstCluster;
  readonly #node: number;
  readonly #spread: ChangeSpread;

  constructor(cluster: BurstCluster, node: number) {
    const { trial } = cluster;
    const name = trial.nameOf(node);
    cluster.fail(node, 'crash');
    this.atMs = trial.elapsedMs;
    this.#cluster = cluster;
    this.#node = node;
    // Nodes that start later count too, because they can hear that it is alive.
    const viewers = nodesBetween(0, trial.size).map((one) => [one, !this.#lists(one)] as const);
    this.#spread = new ChangeSpread(this.atMs, new Map(viewers));
    trial.watch((viewer, change) => {
      if (change?.name !== name || !cluster.isMember(viewer)) return;
      this.#spread.setInformed(viewer, !isLive(change.verdict), trial.elapsedMs);
    });
  }

  /** Returns the time since which no member lists it as live, or null while one does. */
  knownSinceMs(): number | null {
    const spread = this.#spread;
    // A member may leave before it learns of the crash.
    for (
      let one = spread.uninformed;
      one !== undefined && !this.#lists(one);
      one = spread.uninformed
    )
      spread.setInformed(one, true, this.#cluster.trial.elapsedMs);
    return spread.allKnowMs === null ? null : this.atMs + spread.allKnowMs;
  }

  #lists(viewer: number): boolean {
    return this.#cluster.isMember(viewer) && this.#cluster.listsAsLive(viewer, this.#node);
  }
}

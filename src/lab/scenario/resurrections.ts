import type { Peer } from '../../core/index.ts';
import type { StatusChange } from '../membership/status-change.ts';

/** Counts ended instances that a node listed as alive again. */
export class Resurrections {
  /** Instances that each node has listed as dead or left. */
  readonly #ended = new Set<string>();
  readonly #returned = new Set<Peer>();

  get count(): number {
    return this.#returned.size;
  }

  handleStatus(viewer: number, { peer, verdict }: StatusChange, isRunning: boolean): void {
    if (isRunning && verdict === 'alive') return; // The most frequent case.
    const view = `${viewer} ${peer}`;
    if (verdict === 'dead' || verdict === 'left') this.#ended.add(view);
    else if (verdict === 'alive' && this.#ended.has(view)) this.#returned.add(peer);
  }
}

import type { Cluster } from '../../../../cluster/cluster.ts';
import type { Lease } from '../../../../features/locks/api/lock-queue.ts';
import type { Command } from '../program.ts';

/** What the checkers know of one run of a process. Times are those of the world. */
export class Counter {
  readonly name: string;
  readonly isGuest: boolean;
  readonly startMs: number;
  /** Set when `joinCluster` has resolved. */
  cluster: Cluster | undefined;
  /** Time at which `cluster.synced` has resolved. */
  syncedMs = Infinity;
  /** Time of the call of `leave()`. */
  leaveMs = Infinity;
  /** True once `leave()` has resolved. */
  hasLeft = false;
  stopMs = Infinity;
  /** Time of its last write to the referee, which only a lock leader makes. */
  ledMs = -Infinity;
  /** Its handles from `acquire` that have not been released. */
  readonly handles = new Set<Lease>();
  /** Time of the last release that has failed. */
  handleLostMs = -Infinity;
  /** Its commands that have not finished. */
  readonly pending = new Set<Command>();

  constructor(name: string, isGuest: boolean, startMs: number) {
    this.name = name;
    this.isGuest = isGuest;
    this.startMs = startMs;
  }

  get runs(): boolean {
    return this.stopMs === Infinity;
  }

  get isLeaving(): boolean {
    return this.leaveMs < Infinity;
  }

  /** True for a member that runs, and is not about to end. */
  get stays(): boolean {
    return this.runs && !this.isGuest && !this.isLeaving;
  }
}

/** Not `instanceof`, because the world may come from a build with a planted bug. */
export function codeOf(error: unknown): string | undefined {
  return (error as { readonly code?: string } | undefined)?.code;
}

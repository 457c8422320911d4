import type { Cluster } from '../../../../cluster/cluster.ts';

/** What the checker knows of one run of a process. Times are those of the world. */
export class Counter {
  readonly name: string;
  readonly isGuest: boolean;
  /** Set when `joinCluster` has resolved. */
  cluster: Cluster | undefined;
  /** True from the call of `leave()`. */
  isLeaving = false;
  stopMs = Infinity;
  /** It cannot reach the referee until then. */
  refereeMs = 0;
  /** Time of its last write to the referee, which only a lock leader makes. */
  ledMs = -Infinity;
  /** Its commands that have not finished. */
  readonly pending = new Set<object>();

  constructor(name: string, isGuest: boolean) {
    this.name = name;
    this.isGuest = isGuest;
  }

  get runs(): boolean {
    return this.stopMs === Infinity;
  }
}

/** Not `instanceof`, because the world may come from a build with a planted bug. */
export function codeOf(error: unknown): string | undefined {
  return (error as { readonly code?: string } | undefined)?.code;
}

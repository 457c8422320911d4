import type { Cluster } from '../../../../cluster/cluster.ts';
import type { NodeId } from '../../../../core/index.ts';

/** What the checkers know about one run of a process. Times are the world's. */
export class Joiner {
  readonly name: string;
  /** Names of the processes in its seed list. */
  readonly seeds: readonly string[];
  readonly retries: boolean;
  readonly startMs: number;
  /** Set when `joinCluster` resolves. */
  cluster: Cluster | undefined;
  joinedMs = Infinity;
  /** When `joinCluster` rejected. */
  rejectedMs = Infinity;
  /** When it was told to stop, exited or was killed. */
  stopMs = Infinity;
  isCancelled = false;
  /** The instances that it has listed as live. */
  readonly met = new Set<NodeId>();
  /** True if it has `startAloneAfterMs`, or its source has shown no other process. */
  acceptsEmptyMap = false;
  /** Until then, its source is slow, empty or failing. */
  blindUntilMs = 0;
  /** Its last warning about the data: it's still syncing, or has given up with some or none. */
  warning: 'syncing' | 'partial' | 'missing' | undefined;

  constructor(name: string, seeds: readonly string[], retries: boolean, startMs: number) {
    this.name = name;
    this.seeds = seeds;
    this.retries = retries;
    this.startMs = startMs;
  }

  get isRunning(): boolean {
    return this.stopMs === Infinity;
  }

  get isMember(): boolean {
    return this.isRunning && this.cluster !== undefined;
  }
}

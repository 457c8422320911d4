import type { Cluster } from '../../../cluster/cluster.ts';
import type { DiscoveryOptions } from '../../../cluster/options/join-cluster-options.ts';
import type { Process } from '../../../sim/testing/simulated-process.ts';

export type ProcessConfig = DiscoveryOptions & { readonly version?: number };

/** What the checkers know of one process of the application. Times are those of the world. */
export class AppProcess {
  readonly name: string;
  readonly isGuest: boolean;
  /** Version of its cache. */
  readonly version: number | undefined;
  readonly startMs: number;
  /** Set when `joinCluster` has resolved. */
  cluster: Cluster | undefined;
  isSynced = false;
  /** True from the call of `leave()`. */
  isLeaving = false;
  /** Set when `leave()` has resolved. */
  exitMs: number | undefined;
  readonly #process: Process;

  constructor(process: Process, { guest, version }: ProcessConfig, startMs: number) {
    this.name = process.name;
    this.isGuest = guest === true;
    this.version = version;
    this.startMs = startMs;
    this.#process = process;
  }

  /** True until the process exits or is killed, also while it is blocked. */
  get runs(): boolean {
    return this.#process.state !== 'down';
  }

  get isAtWork(): boolean {
    return this.isSynced && !this.isLeaving;
  }

  get isBlocked(): boolean {
    return this.#process.state === 'paused';
  }
}

/** What the checkers of one run share. */
export interface Observed {
  /** Processes that have started so far, in that order. */
  readonly processes: readonly AppProcess[];
  now(): number;
  /** True if a process was killed, or a partition was in force, within this time. */
  wasBroken(fromMs: number, toMs: number): boolean;
  report(checker: string, at: AppProcess, text: string): void;
  /** Counts a case for the table of coverage. */
  mark(name: string): void;
}

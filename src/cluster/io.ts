import type { DiscoveryOptions } from './options/join-cluster-options.ts';
import type { Signal } from '../membership/api/node-handle.ts';
import type { Contract } from './contract/contract.ts';
import type { ClusterOf } from './contract/typed-cluster.ts';

export type { Signal };

/**
 * Gives a {@link Program} access to the network, time and random numbers. A program that uses only
 * this object runs unchanged in a simulated world, where runs with the same seed are identical.
 */
export interface Io {
  /** Name of the program. */
  readonly name: string;
  /** Starts a node and joins it to a cluster. */
  readonly joinCluster: <C extends Contract<C> = never>(
    options?: DiscoveryOptions,
  ) => Promise<ClusterOf<C>>;
  /** Monotonic time in ms, like `performance.now()`. */
  readonly now: () => number;
  /** Resolves after `ms` milliseconds. */
  readonly sleep: (ms: number) => Promise<void>;
  /** Returns a random number in [0, 1), like `Math.random()`. */
  readonly random: () => number;
  /** Aborted when the program ends. Use it to close files, servers and connections. */
  readonly signal: Signal;
  /**
   * Waits for real I/O, such as a file or server. In a simulation, the clock pauses until it's
   * done.
   */
  readonly external: <T>(promise: Promise<T>) => Promise<T>;
  /** Prints a line. */
  readonly log: (text: string) => void;
}

/** Program that runs on a real network or in a simulated world. */
export type Program = (io: Io) => unknown;

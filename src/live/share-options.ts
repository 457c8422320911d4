/** The arguments of `shareCluster`. */
import type { Cluster } from '../cluster/cluster.ts';
import type { DiscoveryOptions } from '../cluster/options/join-cluster-options.ts';
import type { Signal } from '../membership/api/node-handle.ts';

/** The options of `joinCluster`. All calls in a process need the same. */
export type ShareOptions = Omit<DiscoveryOptions, 'signal'>;

/** Adds handlers. `signal` is aborted when newer code replaces them, or the node has stopped. */
export type ClusterSetup<Node = Cluster> = (cluster: Node, signal: Signal) => unknown;

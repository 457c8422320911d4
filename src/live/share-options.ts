/** The arguments of `shareCluster`. */
import type { Cluster } from '../cluster/cluster.ts';
import type { DiscoveryOptions } from '../cluster/options/join-cluster-options.ts';
import type { Signal } from '../membership/api/node-handle.ts';

/** The options of `joinCluster`. Every call in a process must pass the same options. */
export type ShareOptions = Omit<DiscoveryOptions, 'signal'>;

/** Registers handlers. `signal` is aborted when reloaded code replaces them, or the node stops. */
export type ClusterSetup<Node = Cluster> = (cluster: Node, signal: Signal) => unknown;

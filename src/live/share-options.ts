/** The arguments of `shareCluster`. */
import type { Cluster } from '../cluster/cluster.ts';
import type { DiscoveryOptions } from '../cluster/options/join-cluster-options.ts';
import type { Signal } from '../membership/api/node-handle.ts';

/** The `joinCluster` options that `shareCluster` accepts. Pass the same ones in every call. */
export type ShareOptions = Omit<DiscoveryOptions, 'signal'>;

/** Registers handlers. `signal` is aborted when reloaded code replaces them, or the node stops. */
export type ClusterSetup<Node = Cluster> = (cluster: Node, signal: Signal) => unknown;

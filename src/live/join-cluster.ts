import type { Cluster } from '../cluster/cluster.ts';
import type { DiscoveryOptions } from '../cluster/options/join-cluster-options.ts';
import type { Contract } from '../cluster/contract/contract.ts';
import type { ClusterOf } from '../cluster/contract/typed-cluster.ts';
import { createNode, joinNode } from './create-node.ts';
import { liveClusterOf } from './live-cluster.ts';

/**
 * Connects this process to the other processes of your application. On a single machine, no setup
 * is needed. Across machines, set `HEARSAY_SECRET`, plus either `HEARSAY_JOIN` or a `referee` (an
 * external arbiter such as Postgres). Options override environment variables.
 *
 * A node with `name` finds the others if `oneMachine`, `HEARSAY_JOIN` or `HEARSAY_REFEREE` says
 * how. Otherwise, or with `seeds`, it uses only its options. Without seeds, it then starts a new
 * cluster.
 *
 * Resolves once a seed has accepted the node and sent its member list. If it rejects, all sockets
 * are closed. Call it once per process, because each call adds a member. If your framework loads
 * modules more than once, as with hot reloading, use `shareCluster`.
 *
 * @example
 * const cluster = await joinCluster();
 * console.log(`${cluster.name} is one of ${cluster.members.size} members`);
 *
 * @example
 * const cluster = await joinCluster({ name: 'api-1', seeds: ['10.0.0.4:7946'] });
 * cluster.on('member-failed', ({ member }) => console.log(member.name, 'failed'));
 *
 * @typeParam C the contract: the names and types of your topics, messages, queries, keys and caches
 * @throws UsageError NO_DISCOVERY, NO_PEER_NETWORK or NO_SECRET if it cannot find its replicas
 * @throws UsageError BAD_OPTION, BAD_SECRET, TAGS_TOO_LARGE or NOT_LOOPBACK if an option is invalid
 * @throws HearsayError PORT_IN_USE or ADDRESS_UNAVAILABLE if it can't listen on `bind`
 * @throws HearsayError FOLDER_UNUSABLE if it can't use the folder for local discovery and secrets
 * @throws HearsayError DATA_DIR_TAKEN, DATA_DIR_FOREIGN or DATA_DIR_UNUSABLE if it can't use
 * `dataDir`
 * @throws HearsayError NAME_TAKEN if a live member has this name
 * @throws HearsayError JOIN_TIMEOUT if no seed accepts the node in time, or STREAM_BLOCKED if the
 * seeds respond only over UDP. It fails immediately with WRONG_CLUSTER or WRONG_KEY if all seeds
 * have a different cluster name or secret. With `retry`, it keeps trying in all of these cases.
 * @throws HearsayError BAD_IDENTITY or IDENTITY_REFUSED if this node or a seed rejects `identity`
 * @throws HearsayError ABORTED if `signal` is aborted
 */
export function joinCluster<C extends Contract<C> = never>(
  options?: DiscoveryOptions,
): Promise<ClusterOf<C>>;
export async function joinCluster(options: DiscoveryOptions = {}): Promise<Cluster> {
  const node = createNode(options);
  await joinNode(node, options);
  return node.cluster;
}

/**
 * Reloads the files named in the `tls` and `identity` options. Returns the options that changed.
 *
 * @throws UsageError BAD_OPTION or BAD_IDENTITY, in which case nothing changes
 */
export function reloadCertificates(cluster: Cluster): ('tls' | 'identity')[] {
  return liveClusterOf('reloadCertificates', cluster).credentials.load();
}

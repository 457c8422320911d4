import type { Cluster } from '../cluster/cluster.ts';
import type {
  DiscoveryOptions,
  JoinClusterOptions,
} from '../cluster/options/join-cluster-options.ts';
import type { Contract } from '../cluster/contract/contract.ts';
import type { ClusterOf } from '../cluster/contract/typed-cluster.ts';
import { createNode, joinNode } from './create-node.ts';
import { liveClusterOf } from './live-cluster.ts';

/**
 * Connects this process to the other processes of its application. On one machine, that needs no
 * setup. On several, set `HEARSAY_SECRET`, and give a `referee` or `HEARSAY_JOIN`. Options that you
 * pass override these variables.
 *
 * Call it once in each process, because each call adds a member. If a framework loads your module
 * again, as for a hot reload, use `shareCluster`.
 *
 * @example
 * const cluster = await joinCluster();
 *
 * @typeParam C the contract: names and values of topics, messages, queries, keys and caches
 * @throws UsageError NO_DISCOVERY, NO_PEER_NETWORK or NO_SECRET if it cannot find its replicas
 * @throws HearsayError FOLDER_UNUSABLE, and the errors of a call with `name`
 */
export function joinCluster<C extends Contract<C> = never>(
  options?: DiscoveryOptions,
): Promise<ClusterOf<C>>;
/**
 * Joins a cluster under a name of your choice. The option `name` turns discovery off, so pass
 * `seeds` and `secret` yourself: `HEARSAY_JOIN` and `HEARSAY_SECRET` are ignored.
 *
 * Resolves when a seed has accepted the node and sent its member list. Without seeds, starts a new
 * cluster and resolves at once. If it rejects, all sockets are closed.
 *
 * @example
 * const cluster = await joinCluster({ name: 'api-1', seeds: ['10.0.0.4:7946'] });
 * cluster.on('member-failed', ({ member }) => console.log(member.name, 'failed'));
 *
 * @throws UsageError BAD_OPTION, BAD_SECRET, TAGS_TOO_LARGE or NOT_LOOPBACK for a wrong option
 * @throws HearsayError PORT_IN_USE or ADDRESS_UNAVAILABLE if `bind` fails
 * @throws HearsayError DATA_DIR_TAKEN, DATA_DIR_FOREIGN or DATA_DIR_UNUSABLE if `dataDir` fails
 * @throws HearsayError NAME_TAKEN if a live member has this name
 * @throws HearsayError JOIN_TIMEOUT if no seed accepts the node in time, or STREAM_BLOCKED if
 * the seeds answer only by UDP. It fails at once with WRONG_CLUSTER or WRONG_KEY if all seeds have
 * another cluster name or secret. With `retry`, it keeps trying in all of these cases.
 * @throws HearsayError BAD_IDENTITY or IDENTITY_REFUSED if this node or a seed refuses `identity`
 * @throws HearsayError ABORTED if `signal` is aborted
 */
export function joinCluster<_C extends Contract<_C> = never>(
  options: JoinClusterOptions,
): Promise<Cluster>;
export async function joinCluster(options: DiscoveryOptions = {}): Promise<Cluster> {
  const node = createNode(options);
  await joinNode(node, options);
  return node.cluster;
}

/**
 * Reads the files of the options `tls` and `identity` again. Returns the options that have changed.
 *
 * @throws UsageError BAD_OPTION or BAD_IDENTITY, and nothing changes
 */
export function reloadCertificates(cluster: Cluster): ('tls' | 'identity')[] {
  return liveClusterOf('reloadCertificates', cluster).credentials.load();
}

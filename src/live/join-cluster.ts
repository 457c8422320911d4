import type { Cluster } from '../cluster/cluster.ts';
import type {
  DiscoveryOptions,
  JoinClusterOptions,
} from '../cluster/options/join-cluster-options.ts';
import { HearsayError, UsageError } from '../core/index.ts';
import { discover } from './discovery/discover.ts';
import { warnOfUnusedVariables } from './discovery/variables.ts';
import { LiveCluster, liveClusterOf } from './live-cluster.ts';
import type { Contract } from '../cluster/contract/contract.ts';
import type { ClusterOf } from '../cluster/contract/typed-cluster.ts';

/**
 * Starts a node that finds the other processes of its application: on this machine, or on all that
 * HEARSAY_JOIN names. It chooses its name, its port and the name of the cluster, and on one machine
 * a secret. Options that are given win.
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
 * Starts a node with a name and joins it to a cluster. It reads no environment variables.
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
 * the seeds answer only by UDP. WRONG_CLUSTER or WRONG_KEY, without waiting, if that is the reason
 * of every seed. With `retry`, none of these.
 * @throws HearsayError BAD_IDENTITY or IDENTITY_REFUSED if this node or a seed refuses `identity`
 * @throws HearsayError ABORTED if `signal` is aborted
 */
export function joinCluster<_C extends Contract<_C> = never>(
  options: JoinClusterOptions,
): Promise<Cluster>;
export async function joinCluster(options: DiscoveryOptions = {}): Promise<Cluster> {
  if (options?.secret !== undefined && options.secretFile !== undefined) {
    throw new UsageError('BAD_OPTION', 'secret: give `secret` or `secretFile`, not both');
  }
  if (options?.name !== undefined && options.oneMachine !== undefined) {
    const text = 'oneMachine: a node with `name` finds others only by `seeds`: remove `name`';
    throw new UsageError('BAD_OPTION', text);
  }
  const { cluster, options: chosen } = createNode(options);
  try {
    await cluster.join({ signal: options.signal });
  } catch (error) {
    const isNameChosen = (options.name ?? options.cluster) === undefined;
    throw isNameChosen ? withNameAdvice(error, chosen.cluster) : error;
  }
  return cluster;
}

/** Two spellings of one DNS name give two clusters, and the user has named neither. */
function withNameAdvice(error: unknown, name: string): unknown {
  if (!(error instanceof HearsayError) || error.code !== 'WRONG_CLUSTER') return error;
  const text =
    `${error.message}. This node is in the cluster ${name}: ` +
    'give all processes the same HEARSAY_CLUSTER, or spell HEARSAY_JOIN in the same way';
  return new HearsayError(error.code, text, { cause: error });
}

/** Returns a node that has not joined yet. */
function createNode(given: DiscoveryOptions): LiveCluster {
  const discovery = given?.name === undefined ? discover(given) : undefined;
  const node = new LiveCluster(discovery?.options ?? (given as JoinClusterOptions), {}, discovery);
  warnOfUnusedVariables(given, discovery?.type ?? 'named', (text) => {
    if (given.logger === undefined) node.warn(text);
    else given.logger.warn(text);
  });
  return node;
}

/**
 * Reads the files of the options `tls` and `identity` again. Returns the options that have changed.
 *
 * @throws UsageError BAD_OPTION or BAD_IDENTITY, and nothing changes
 */
export function reloadCertificates(cluster: Cluster): ('tls' | 'identity')[] {
  return liveClusterOf('reloadCertificates', cluster).credentials.load();
}

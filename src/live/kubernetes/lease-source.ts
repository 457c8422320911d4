/** The source of a node that uses discovery and the referee of Kubernetes. */
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { badArgument } from '../../core/arguments.ts';
import type { Provider } from '../discovery/provider.ts';
import { refuseOlderPods } from './older-pods.ts';
import type { LeaseReferee } from './referee.ts';

/**
 * @param source as it would be with any referee, and without seeds of its own
 * @param given options of the call, with HEARSAY_CLUSTER
 * @throws UsageError BAD_OPTION
 */
export function withLeases(
  source: Provider,
  referee: LeaseReferee,
  given: DiscoveryOptions,
): Provider {
  const { advertise, seedsStaleMs } = source.options;
  if (seedsStaleMs !== undefined) {
    const setting = given.seedsStaleMs === undefined ? 'HEARSAY_JOIN_STALE' : 'seedsStaleMs';
    throw badArgument(setting, 'remove it, because the Lease lists only some processes');
  }
  const { addressLease } = referee;
  // A Service with the name of the Lease would give the cluster the same name.
  const cluster = given.cluster ?? `${addressLease.name}.${addressLease.namespace}`;
  return {
    ...source,
    options: { ...source.options, cluster },
    place: `in the Lease ${addressLease.name}`,
    // An advertised address need not be the one that DNS shows.
    ...(advertise === undefined && { prepare: async () => refuseOlderPods(referee, cluster) }),
  };
}

/** What an agent can tell a proxy about services, although it may be the one that is cut off. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { getsNoReplies } from '../client/status/facts.ts';

/**
 * Returns the reason why an empty list of instances proves nothing; undefined if it can be trusted.
 * A proxy or monitoring system should then keep its last list.
 */
export function viewDoubt(cluster: Cluster): string | undefined {
  const { history, unreachableSeeds } = liveClusterOf('services', cluster);
  if (cluster.phase === 'joining') return "hasn't joined its cluster yet";
  if (!cluster.isReady) return "isn't ready";
  if (history.timeouts.areMajority || isIsolated(cluster))
    return 'has lost contact with most members';
  return unreachableSeeds.length > 0 ? "hasn't reached any of its seeds" : undefined;
}

/**
 * An isolated agent declares the others dead one after another. If it listed the remaining ones, a
 * proxy would be left with only the last of them, so it gives up on all at the first death.
 */
export function knownInstances(cluster: Cluster, listed: ServiceInstance[]): ServiceInstance[] {
  return isIsolated(cluster) ? listed.filter(({ member }) => member === cluster.name) : listed;
}

function isIsolated(cluster: Cluster): boolean {
  const { timeouts } = liveClusterOf('services', cluster).history;
  // The health score saves a healthy agent from reading all members for each query.
  if (timeouts.size === 0 || cluster.phase !== 'running' || cluster.health === 0) return false;
  return getsNoReplies({ members: cluster.members.all(), now: Date.now() });
}

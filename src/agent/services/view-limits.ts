/** What an agent can tell a proxy about services, although it may be the one that is cut off. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import { isIsolated, mayBeCutOff } from '../membership/cut-off.ts';

/**
 * Returns the reason why an empty list of instances proves nothing; undefined if it can be trusted.
 * A proxy or monitoring system should then keep its last list.
 */
export function viewDoubt(cluster: Cluster): string | undefined {
  if (cluster.phase === 'joining') return "hasn't joined its cluster yet";
  if (!cluster.isReady) return "isn't ready";
  return mayBeCutOff(cluster) ? 'may be cut off from its cluster' : undefined;
}

/**
 * An agent that is cut off declares the others dead one after another. If it listed the remaining
 * ones, a proxy would be left with only the last of them, so it gives up on all at the first death.
 */
export function knownInstances(cluster: Cluster, listed: ServiceInstance[]): ServiceInstance[] {
  if (!mayBeCutOff(cluster)) return listed;
  if (isIsolated(cluster)) return listed.filter(({ member }) => member === cluster.name);
  return listed.filter(({ member }) => cluster.members.get(member)?.status === 'alive');
}

/** Tells when members that look dead may be running, out of this agent's reach. */
import type { Cluster } from '../../cluster/cluster.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { getsNoReplies } from '../client/status/facts.ts';

/** True if the agent hasn't met its seeds, or most other members don't respond. */
export function mayBeCutOff(cluster: Cluster): boolean {
  const { history, unreachableSeeds } = liveClusterOf('services', cluster);
  return unreachableSeeds.length > 0 || history.timeouts.hasFoundNobody || hasLostMembers(cluster);
}

/** True if most other members don't respond. */
export function hasLostMembers(cluster: Cluster): boolean {
  return liveClusterOf('services', cluster).history.timeouts.areMajority || isIsolated(cluster);
}

/** True if nobody answers the agent, and it has begun to declare the others dead. */
export function isIsolated(cluster: Cluster): boolean {
  const { timeouts } = liveClusterOf('services', cluster).history;
  // The health score saves a healthy agent from reading all members for each DNS query.
  if (timeouts.size === 0 || cluster.phase !== 'running' || cluster.health === 0) return false;
  return getsNoReplies({ members: cluster.members.all(), now: Date.now() });
}

/** Tells hooks when members that look dead may be running, out of this agent's reach. */
import type { Cluster } from '../../cluster/cluster.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { agentStatus } from './agent-status.ts';

/**
 * True if the agent hasn't met its seeds, or most other members don't respond. Suspects count,
 * because an agent that is cut off declares them dead one after another.
 */
export function mayBeCutOff(cluster: Cluster): boolean {
  const { history, unreachableSeeds } = liveClusterOf('on', cluster);
  const live = [...cluster.members];
  const suspects = live.filter(({ status }) => status === 'suspect').length;
  return (
    unreachableSeeds.length > 0 ||
    timedOutMembers(cluster).size + suspects >= live.length - suspects ||
    // In a large cluster, the first members are dead before most have been probed.
    agentStatus(cluster, history).verdict === 'cut-off'
  );
}

/** Returns the names of the dead members that went silent, rather than refusing connections. */
export function timedOutMembers(cluster: Cluster): Set<string> {
  const { byMember } = liveClusterOf('on', cluster).history.failures;
  const hasTimedOut = (name: string): boolean =>
    cluster.members.get(name)?.status === 'dead' && byMember.get(name)!.at(-1)!.isTimeout;
  return new Set([...byMember.keys()].filter(hasTimedOut));
}

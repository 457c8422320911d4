import type { Cluster } from '../../cluster/cluster.ts';
import type { MemberHistory } from '../../live/history/member-history.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';

/**
 * Returns the reason why an empty list of instances proves nothing; undefined if it can be trusted.
 * A proxy or monitoring system should then keep its last list.
 */
export function viewDoubt(cluster: Cluster, history: MemberHistory): string | undefined {
  if (cluster.phase === 'joining') return "hasn't joined its cluster yet";
  if (!cluster.isReady) return "isn't ready";
  if (history.majority.isLost) return 'has lost contact with most members';
  const { unreachableSeeds } = liveClusterOf('services', cluster);
  return unreachableSeeds.length > 0 ? "hasn't reached any of its seeds" : undefined;
}

import type { Cluster } from '../cluster/cluster.ts';
import { HearsayError } from '../core/index.ts';
import { isGuest } from '../membership/members/guest.ts';

/**
 * Starts the locks. A node with a name would look for a leader only at the first job, and skip it.
 *
 * @throws HearsayError LOCKS_UNAVAILABLE
 */
export function prepareJobs(what: string, cluster: Cluster): void {
  // A guest runs no job, so it needs no locks. The node of a build has none.
  if (cluster.phase === 'running' && isGuest(cluster.self)) return;
  const { state, why } = cluster.lockStatus;
  if (state === 'unavailable') throw new HearsayError('LOCKS_UNAVAILABLE', `${what}: ${why}`);
  if (state === 'idle') cluster.locks().catch(() => {});
}

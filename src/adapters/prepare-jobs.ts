import type { Cluster } from '../cluster/cluster.ts';
import { HearsayError } from '../core/index.ts';

/**
 * Starts the locks. A node with a name would look for a leader only at the first job, and skip it.
 *
 * @throws HearsayError LOCKS_UNAVAILABLE
 */
export function prepareJobs(what: string, cluster: Cluster): void {
  const { state, why } = cluster.lockStatus;
  if (state === 'unavailable') throw new HearsayError('LOCKS_UNAVAILABLE', `${what}: ${why}`);
  if (state === 'idle') cluster.locks().catch(() => {});
}

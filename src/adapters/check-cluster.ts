import { badArgument } from '../core/arguments.ts';
import type { Cluster } from '../cluster/cluster.ts';

/** @throws UsageError BAD_OPTION, usually because `await` is missing */
export function checkCluster(what: string, cluster: Cluster | undefined): void {
  if (typeof cluster?.receive === 'function') return;
  throw badArgument(`${what}: cluster`, 'pass the result of `await joinCluster(…)`');
}

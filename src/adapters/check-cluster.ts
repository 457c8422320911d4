import { badArgument } from '../api/arguments.ts';
import type { Cluster } from '../api/index.ts';

/** @throws UsageError BAD_OPTION, usually because `await` is missing */
export function checkCluster(what: string, cluster: Cluster | undefined): void {
  if (typeof cluster?.receive === 'function') return;
  throw badArgument(`${what}: cluster`, 'give the result of `await joinCluster(…)`');
}

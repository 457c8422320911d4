/** One node for a process whose modules a framework evaluates several times. */
import type { Cluster } from '../cluster/cluster.ts';
import type { Contract } from '../cluster/contract/contract.ts';
import type { ClusterOf } from '../cluster/contract/typed-cluster.ts';
import { badArgument, checkFunction, checkText, isObject } from '../core/arguments.ts';
import { isBuild } from './discovery/build.ts';
import type { ClusterSetup, ShareOptions } from './share-options.ts';
import { sharedNode } from './shared-node.ts';

/**
 * Joins the cluster once per process, and calls `setup` with it. Use it instead of `joinCluster` if
 * your framework loads a module more than once, as Next.js and Vite do.
 *
 * A later call with the same `key` removes the handlers, listeners, singletons and service
 * offers added by the previous `setup`, then calls the new one. With NODE_ENV=production, the
 * first one stays in place. During a build, it neither joins nor calls `setup`.
 *
 * @example
 * export const cluster = await shareCluster('mail', (cluster) => {
 *   cluster.receive('mail', ({ payload }) => deliver(payload));
 * });
 *
 * @param key identifies this `setup`; use a different key in each module
 * @throws HearsayError any error from `joinCluster`, or whatever `setup` throws
 */
export function shareCluster<C extends Contract<C> = never>(
  key: string,
  setup: ClusterSetup<NoInfer<ClusterOf<C>>>,
): Promise<ClusterOf<C>>;
/** Joins the cluster once per process with these options, and calls `setup` with it. */
export function shareCluster<C extends Contract<C> = never>(
  key: string,
  options: ShareOptions,
  setup: ClusterSetup<NoInfer<ClusterOf<C>>>,
): Promise<ClusterOf<C>>;
export async function shareCluster(key: string, ...rest: readonly unknown[]): Promise<Cluster> {
  const [options, setup] = (rest.length > 1 ? rest : [{}, ...rest]) as [ShareOptions, ClusterSetup];
  checkText('shareCluster: key', key);
  if (!isObject(options) || 'signal' in options) {
    throw badArgument('shareCluster', 'pass the options before the function, and without `signal`');
  }
  checkFunction('shareCluster: setup', setup);
  const shared = sharedNode(options);
  await shared.join();
  if (!isBuild()) await shared.setUp(key, setup);
  return shared.node.cluster;
}

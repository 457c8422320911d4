/** Warns if a process becomes a second member, because a module was evaluated again. */
import type { Cluster } from '../cluster/cluster.ts';
import { environmentOf, isTestEnvironment } from './discovery/application.ts';
import type { LiveCluster } from './live-cluster.ts';

/**
 * Call it for each new node, on the stack of the program.
 *
 * A framework moves the code of a module, so there each second member counts. Elsewhere only one
 * from the same place counts, because two calls in a program are meant to give two members.
 */
export function warnOfReload({ cluster, options, warnOnce }: LiveCluster): void {
  if (isTestProcess()) return;
  const { stack = '' } = new Error();
  const place = isInFramework(stack) ? '' : placeOf(stack);
  const key = JSON.stringify([options.cluster, options.tags, options.dataDir, place]);
  // Each bundle can have its own copy of this module.
  const globals = globalThis as Record<symbol, Map<string, WeakRef<Cluster>> | undefined>;
  const latest = (globals[Symbol.for('hearsay/members')] ??= new Map<string, WeakRef<Cluster>>());
  for (const [each, node] of latest) if (!isMember(node.deref())) latest.delete(each);
  if (latest.has(key)) warnOnce(TEXT);
  latest.set(key, new WeakRef(cluster));
}

export function isTestProcess(): boolean {
  // mocha and jasmine set no variable.
  return isTestEnvironment(environmentOf(process.env)) || 'describe' in globalThis;
}

function isMember(cluster: Cluster | undefined): boolean {
  return cluster?.phase === 'joining' || cluster?.phase === 'running';
}

function isInFramework(stack: string): boolean {
  const { env, execArgv } = process;
  const isNext = (env['NEXT_RUNTIME'] ?? env['__NEXT_PRIVATE_STANDALONE_CONFIG']) !== undefined;
  return (
    isNext || execArgv.includes('--hot') || /[\\/]vite(-node)?[\\/]dist|__webpack_/.test(stack)
  );
}

/** Ignores the loader of modules, and the query with which it evaluates a file again. */
function placeOf(stack: string): string {
  return stack.replaceAll(/\n.*(node:|at async ).*|\?[^:\n]*/g, '');
}

const TEXT =
  'joinCluster: this process is already a member, so it will now handle each event an extra ' +
  'time, and old code keeps running: use `shareCluster` if a framework reloads the module, or ' +
  'give each member its own `tags` if you want several';

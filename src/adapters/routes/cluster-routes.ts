/** Routes for any web framework, with the paths and answers of the agent. */
import { badArgument, checkOptionNames, isObject } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { checkCluster } from '../check-cluster.ts';
import { healthOf } from '../../cluster/health.ts';
import { createMetrics, type MetricsOptions } from '../metrics/index.ts';

/** Options for `clusterRoutes`. Their routes have no access control, so use a private port. */
export interface ClusterRoutesOptions {
  /** Adds `/v1/members`, which lists names, addresses and tags. Default: false. */
  readonly members?: boolean | undefined;
  /** Adds `/metrics` for Prometheus. Pass true, or options for `createMetrics`. Default: false. */
  readonly metrics?: boolean | MetricsOptions | undefined;
}

type Handler = (url: string) => Reply | Promise<Reply>;

interface Reply {
  readonly status: 200 | 400 | 503;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Returns the handlers of GET requests by path.
 *
 * @throws UsageError BAD_OPTION
 */
export function routeHandlers(
  cluster: Cluster,
  options: ClusterRoutesOptions = {},
): Map<string, Handler> {
  checkCluster('clusterRoutes', cluster);
  checkOptionNames('clusterRoutes', options, ['members', 'metrics']);
  const { members = false, metrics = false } = options;
  if (typeof members !== 'boolean')
    throw badArgument('clusterRoutes: members', 'expected a boolean');
  const health = (isUp: boolean) => jsonReply(isUp ? 200 : 503, healthOf(cluster));
  const handlers = new Map<string, Handler>([
    ['/v1/health/live', () => health(true)],
    ['/v1/health/ready', () => health(cluster.isReady)],
  ]);
  if (members) handlers.set('/v1/members', (url) => membersReply(cluster, url));
  if (metrics !== false) handlers.set('/metrics', metricsHandler(cluster, metrics));
  return handlers;
}

function metricsHandler(cluster: Cluster, options: true | MetricsOptions): Handler {
  if (options !== true && !isObject(options))
    throw badArgument('clusterRoutes: metrics', 'expected a boolean, or an object with `group`');
  const metrics = createMetrics(cluster, options === true ? {} : options);
  return async () => reply(200, await metrics.text(), metrics.contentType);
}

function membersReply({ members }: Cluster, url: string): Reply {
  const all = new URLSearchParams(url.split('?')[1]).get('all')?.toLowerCase() ?? 'false';
  const wantsAll = ['', 'true', '1'].includes(all);
  if (!wantsAll && !['false', '0'].includes(all)) {
    const { code, message: detail } = badArgument('all', 'expected true or false');
    const problem = { type: 'about:blank', title: 'Bad Request', status: 400, detail, code };
    return jsonReply(400, problem, 'application/problem+json');
  }
  // `Cluster` does not show the history that `since` comes from.
  const listed = Array.from(wantsAll ? members.all() : members, (member) => ({
    ...member,
    rttMs: member.rttMs ?? null,
    since: null,
  }));
  return jsonReply(200, listed);
}

function jsonReply(status: Reply['status'], json: unknown, type = 'application/json'): Reply {
  return reply(status, JSON.stringify(json), type);
}

function reply(status: Reply['status'], body: string, type: string): Reply {
  const headers = {
    'content-type': type,
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  };
  return { status, headers, body };
}

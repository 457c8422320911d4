import type { FastifyPluginAsync } from 'fastify';
import type { Cluster } from '../../cluster/cluster.ts';
import { routeHandlers, type ClusterRoutesOptions } from './cluster-routes.ts';

/**
 * Returns the routes `/v1/health/live` and `/v1/health/ready` for Fastify:
 * `app.register(clusterRoutes(cluster))`.
 *
 * @throws UsageError BAD_OPTION
 */
export function clusterRoutes(
  cluster: Cluster,
  options?: ClusterRoutesOptions,
): FastifyPluginAsync {
  const handlers = routeHandlers(cluster, options);
  return async (app) => {
    for (const [path, handle] of handlers) {
      app.get(path, async (request, reply) => {
        const { status, headers, body } = await handle(request.url);
        return reply.code(status).headers(headers).send(body);
      });
    }
  };
}

import { Router } from 'express';
import type { Cluster } from '../../cluster/cluster.ts';
import { routeHandlers, type ClusterRoutesOptions } from './cluster-routes.ts';

/**
 * Returns the routes `/v1/health/live` and `/v1/health/ready` for Express:
 * `app.use(clusterRoutes(cluster))`.
 *
 * @throws UsageError BAD_OPTION
 */
export function clusterRoutes(cluster: Cluster, options?: ClusterRoutesOptions): Router {
  const router = Router();
  for (const [path, handle] of routeHandlers(cluster, options)) {
    // oxlint-disable-next-line oxc/no-async-endpoint-handlers
    router.get(path, async (request, response, next) => {
      try {
        const { status, headers, body } = await handle(request.url);
        response.writeHead(status, headers).end(body);
      } catch (error) {
        next(error); // Express 4 does not catch the rejection of a handler.
      }
    });
  }
  return router;
}

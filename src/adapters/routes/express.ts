import { Router } from 'express';
import type { Cluster } from '../../cluster/cluster.ts';
import { routeHandlers, type ClusterRoutesOptions } from './cluster-routes.ts';

/**
 * Returns the health and member routes: `app.use(clusterRoutes(cluster))`.
 *
 * @throws UsageError BAD_OPTION
 */
export function clusterRoutes(cluster: Cluster, options?: ClusterRoutesOptions): Router {
  const router = Router();
  for (const [path, handle] of routeHandlers(cluster, options)) {
    router.get(path, (request, response, next) => {
      // Express 4 does not catch the rejection of a handler.
      Promise.resolve(handle(request.url))
        .then(({ status, headers, body }) => response.writeHead(status, headers).end(body))
        .catch(next);
    });
  }
  return router;
}

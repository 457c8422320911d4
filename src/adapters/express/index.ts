import { Router } from 'express';
import type { Cluster } from '../../api/index.ts';
import { routeHandlers, type ClusterRoutesOptions } from '../cluster-routes.ts';

export type { ClusterRoutesOptions };

/**
 * Returns the health and member routes: `app.use(clusterRoutes(cluster))`.
 *
 * @throws UsageError BAD_OPTION
 */
export function clusterRoutes(cluster: Cluster, options?: ClusterRoutesOptions): Router {
  const router = Router();
  for (const [path, handle] of routeHandlers(cluster, options)) {
    router.get(path, (request, response) => {
      const { status, headers, body } = handle(request.url);
      response.writeHead(status, headers).end(body);
    });
  }
  return router;
}

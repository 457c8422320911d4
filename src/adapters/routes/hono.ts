import type { Context } from 'hono';
import { routePath } from 'hono/route';
import type { Cluster } from '../../cluster/cluster.ts';
import { routeHandlers, type ClusterRoutesOptions } from './cluster-routes.ts';

/** Declared here because Hono's own type wouldn't match if your app uses a different version. */
type HonoMiddleware = (
  context: {
    readonly req: Readonly<Record<'method' | 'url' | 'path', string>>;
    newResponse(body: string, status: 200 | 400 | 503, headers: Record<string, string>): Response;
  },
  next: () => Promise<void>,
) => Promise<Response | void>;

/**
 * Returns the routes `/v1/health/live` and `/v1/health/ready` for Hono:
 * `app.use(clusterRoutes(cluster))`.
 *
 * @throws UsageError BAD_OPTION
 */
export function clusterRoutes(cluster: Cluster, options?: ClusterRoutesOptions): HonoMiddleware {
  const handlers = routeHandlers(cluster, options);
  return async (context, next) => {
    const { method, url, path } = context.req;
    // The route's path is the prefix and a star.
    const segments = path.split('/').slice(routePath(context as Context).split('/').length - 1);
    const handle = handlers.get(`/${segments.join('/')}`);
    if (handle === undefined || (method !== 'GET' && method !== 'HEAD')) return next();
    const { status, headers, body } = await handle(url);
    return context.newResponse(body, status, headers);
  };
}

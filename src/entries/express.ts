export type { ClusterRoutesOptions } from '../adapters/routes/cluster-routes.ts';
export { clusterRoutes } from '../adapters/routes/express.ts';

export type { ClusterRoutesOptions } from '../adapters/routes/cluster-routes.ts';
export { clusterRoutes } from '../adapters/routes/express.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './metrics.ts';

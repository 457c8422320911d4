import type { ExperimentName } from '../../experiments/registry.ts';
import type { View } from '../runner/view.ts';

/** In the order of `sim --help`. A command loads only its own. */
export const VIEWS: Readonly<Record<ExperimentName, () => Promise<{ readonly view: View }>>> = {
  converge: async () => import('./converge.ts'),
  detect: async () => import('./detect.ts'),
  rumor: async () => import('./rumor.ts'),
  exchange: async () => import('./exchange.ts'),
  burst: async () => import('./burst.ts'),
  load: async () => import('./load.ts'),
  zones: async () => import('./zones.ts'),
  aggregate: async () => import('./aggregate.ts'),
  sync: async () => import('./sync.ts'),
  quorum: async () => import('./quorum.ts'),
  clusters: async () => import('./clusters.ts'),
  redis: async () => import('./redis.ts'),
  fabric: async () => import('./fabric.ts'),
};

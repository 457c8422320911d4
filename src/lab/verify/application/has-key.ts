import type { Cluster } from '../../../cluster/cluster.ts';
import { canReadMap } from './can-read-map.ts';

/** False also while the node refuses to read its map. */
export function hasKey(cluster: Cluster | undefined, key: string): boolean {
  return cluster !== undefined && canReadMap(cluster) && cluster.map.has(key);
}

/** A health indicator for @nestjs/terminus. It needs no code of that package. */
import type { Cluster } from '../../cluster/cluster.ts';
import { healthOf } from '../../cluster/health.ts';

type Health = ReturnType<typeof healthOf> & { status: 'up' | 'down' };

export class ClusterHealthIndicator {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Reports `up` under this key while the node is running and can work. Sends nothing. */
  isHealthy(key: string = 'cluster'): Record<string, Health> {
    return { [key]: { status: this.#cluster.isReady ? 'up' : 'down', ...healthOf(this.#cluster) } };
  }
}

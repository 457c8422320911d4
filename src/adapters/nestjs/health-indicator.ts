/** A health indicator for @nestjs/terminus. It needs no code of that package. */
import type { Cluster } from '../../cluster/cluster.ts';
import { healthOf } from '../../cluster/health.ts';

type Health = ReturnType<typeof healthOf> & { status: 'up' | 'down' };

/** Health indicator for `@nestjs/terminus`. Inject it from `HearsayModule`. */
export class ClusterHealthIndicator {
  readonly #cluster: Cluster;

  /** @internal */
  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Reports `up` under this key while `cluster.isReady` is true. Makes no network request. */
  isHealthy(key: string = 'cluster'): Record<string, Health> {
    return { [key]: { status: this.#cluster.isReady ? 'up' : 'down', ...healthOf(this.#cluster) } };
  }
}

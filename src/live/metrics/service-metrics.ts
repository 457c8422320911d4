import type { Cluster } from '../../cluster/cluster.ts';
import { byService, healthyIn } from '../../features/services/by-service.ts';
import { metrics, type Sample } from './metric.ts';

/** Limits the series, because other members choose the names. */
const SERVICES_MAX = 256;

export const SERVICE_METRICS = metrics<Cluster>({
  hearsay_service_instances: {
    help: `Service instances on live members, for the ${SERVICES_MAX} least healthy services.`,
    labels: ['service', 'health'],
    read: ({ services }) =>
      byService(services.all())
        .slice(0, SERVICES_MAX)
        .flatMap(([service, instances]): Sample[] => {
          const healthy = healthyIn(instances);
          return [
            [healthy, service, 'healthy'],
            [instances.length - healthy, service, 'failing'],
          ];
        }),
  },
});

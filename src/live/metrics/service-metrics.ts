import type { Cluster } from '../../cluster/cluster.ts';
import { byService, healthyIn } from '../../features/services/by-service.ts';
import type { CallCounts } from '../../membership/api/diagnostics.ts';
import { metrics, samplesByName, type Sample } from './metric.ts';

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

export const SERVICE_CALL_METRICS = metrics<CallCounts>({
  hearsay_service_calls_running: {
    help: 'Calls that are running in the handlers of services.serve.',
    labels: ['service'],
    read: ({ served }) => samplesByName([...served].map(([name, { running }]) => [name, running])),
  },
  hearsay_service_calls_waiting: {
    help: "This node's calls that wait for a free instance, and calls that wait for a slot here.",
    labels: ['service'],
    read: ({ served, serviceQueues }) =>
      samplesByName([
        ...[...served].map(([name, { queued }]) => [name, queued] as const),
        ...[...serviceQueues.values()].map(({ service, waiting }) => [service, waiting] as const),
      ]).slice(0, 2 * SERVICES_MAX),
  },
  hearsay_service_wait_seconds: {
    help: 'Time that calls to services.send waited for a free instance.',
    durations: ({ serviceWaits }) => serviceWaits,
  },
});

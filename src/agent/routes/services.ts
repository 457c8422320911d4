import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { HearsayError } from '../../core/index.ts';
import { parseTags } from '../../core/setting-text.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import * as answers from '../api/answers.ts';
import { flag } from '../api/fields.ts';
import { route } from '../api/route.ts';
import { errorResponse } from '../api/send-error.ts';
import { sendEvents } from '../api/send-events.ts';
import { hasServer, knownInstances, viewDoubt } from '../services/view-limits.ts';

export const serviceRoutes = [
  route('GET', '/v1/services', {
    role: 'read',
    summary: 'List the instances of all services, including unhealthy ones',
    answer: answers.serviceInstances,
    handle: ({ agent }) => agent.cluster.services.all(),
  }),
  route('GET', '/v1/services/{name}', {
    role: 'read',
    summary: 'List the healthy instances of a service, or watch that list',
    query: { watch: flag, tag: z.string().default('') },
    answer: answers.serviceInstances,
    events: z.object({ type: z.literal('instances'), instances: answers.serviceInstances }),
    handle: ({ agent: { cluster }, context, path, query }) => {
      const filter = { where: parseTags([query.tag]) };
      if (!query.watch) return cluster.services.list(path.name, filter);
      const lists = cluster.services.watch(path.name, filter);
      return sendEvents(context, { return: async () => lists.return!() }, notices(cluster, lists));
    },
  }),
  route('GET', '/v1/prometheus/targets', {
    role: 'read',
    summary: 'List healthy instances for Prometheus HTTP service discovery',
    query: { service: z.string().default(''), all: flag },
    answer: z.array(
      z.object({ targets: z.array(z.string()), labels: z.record(z.string(), z.string()) }),
    ),
    handle: ({ agent: { cluster }, query }) => {
      const listed = cluster.services
        .all()
        .filter(({ service }) => query.service === '' || service === query.service);
      const targets = knownInstances(cluster, listed)
        .filter((instance) => (instance.isHealthy || query.all) && hasServer(cluster, instance))
        .map((instance) => ({ targets: [instance.address], labels: labelsOf(instance) }));
      const doubt = targets.length === 0 ? viewDoubt(cluster) : undefined;
      if (doubt === undefined) return targets;
      // Prometheus keeps its targets after an error, but drops them after an empty list.
      const text = `the targets are unknown, because this daemon ${doubt}`;
      return errorResponse(new HearsayError('NO_SUCH_MEMBER', text), 503);
    },
  }),
];

/** Each notice repeats the whole list, so a pause after it merges the changes of a burst. */
async function* notices(
  cluster: Cluster,
  lists: AsyncIterable<ServiceInstance[]>,
): AsyncGenerator<{ type: 'instances'; instances: ServiceInstance[] }> {
  for await (const instances of lists) {
    yield { type: 'instances', instances };
    await sleep(instances.length * PAUSE_MS_PER_INSTANCE, undefined, { ref: false });
    if (cluster.phase === 'stopped') return; // Its empty list would look like an outage.
  }
}

/** Prometheus refuses the whole list if the name of one label has other characters. */
function labelsOf({ service, member, isHealthy, tags }: ServiceInstance): Record<string, string> {
  const labels = new Map(Object.entries({ service, member, healthy: String(isHealthy) }));
  for (const key of Object.keys(tags).sort()) {
    let name = `tag_${key.replaceAll(/\W/gu, '_')}`;
    while (labels.has(name)) name += '_';
    labels.set(name, tags[key]!);
  }
  return Object.fromEntries(
    Array.from(labels, ([name, value]) => [`__meta_hearsay_${name}`, value]),
  );
}

/** 100 ms for 1,000 instances. It limits a stream to about 2 MB/s. */
const PAUSE_MS_PER_INSTANCE = 0.1;

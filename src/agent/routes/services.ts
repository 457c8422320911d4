import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { HearsayError } from '../../core/index.ts';
import { parseTags } from '../../core/setting-text.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import * as answers from '../api/answers.ts';
import { flag } from '../api/fields.ts';
import { route } from '../api/route.ts';
import { sendEvents } from '../api/send-events.ts';
import { answerOf, hasServer, viewDoubt } from '../services/view-limits.ts';

export const serviceRoutes = [
  route('GET', '/v1/services', {
    role: 'read',
    summary: 'List all instances, also unhealthy ones. With `partial`, even if some may be missing',
    query: { partial: flag },
    answer: answers.serviceInstances,
    handle: ({ agent: { cluster }, query }) =>
      query.partial ? cluster.services.all() : orThrow(answerOf(cluster, cluster.services.all())),
  }),
  route('GET', '/v1/services/{name}', {
    role: 'read',
    summary: 'List the healthy instances of a service, or watch that list',
    query: { watch: flag, tag: z.string().default('') },
    answer: answers.serviceInstances,
    events: z.object({ type: z.literal('instances'), instances: answers.serviceInstances }),
    handle: ({ agent: { cluster }, context, path, query }) => {
      const filter = { where: parseTags([query.tag]) };
      const answer = (): Answer => answerOf(cluster, cluster.services.list(path.name, filter));
      if (!query.watch) return orThrow(answer());
      const changes = cluster.services.watch(path.name, filter);
      const lists = notices(cluster, changes, answer);
      return sendEvents(context, { return: async () => changes.return!() }, lists);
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
      const isTarget = (one: ServiceInstance): boolean =>
        (one.isHealthy || query.all) && hasServer(cluster, one);
      const targets = orThrow(answerOf(cluster, listed, isTarget));
      return targets.map((one) => ({ targets: [one.address], labels: labelsOf(one) }));
    },
  }),
];

type Answer = ReturnType<typeof answerOf>;

function orThrow(answer: Answer): ServiceInstance[] {
  if (answer instanceof HearsayError) throw answer;
  return answer;
}

/** Each notice repeats the whole list, so a pause after it merges the changes of a burst. */
async function* notices(
  cluster: Cluster,
  changes: AsyncIterator<unknown>,
  answer: () => Answer,
): AsyncGenerator<{ type: 'instances'; instances: ServiceInstance[] }> {
  let [change, last, isInDoubt] = [changes.next(), '', false];
  for (;;) {
    // No event says that a doubt is over.
    const retry = isInDoubt ? [sleep(DOUBT_MS, undefined, { ref: false })] : [];
    const result = await Promise.race([change, ...retry]);
    // The empty list of a stopped node would look like an outage.
    if (result?.done === true || cluster.phase === 'stopped') return;
    if (result !== undefined) change = changes.next();
    isInDoubt = viewDoubt(cluster) !== undefined;
    const instances = answer();
    const text = JSON.stringify(instances);
    if (instances instanceof HearsayError || text === last) continue;
    last = text;
    yield { type: 'instances', instances };
    await sleep(instances.length * PAUSE_MS_PER_INSTANCE, undefined, { ref: false });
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

const DOUBT_MS = 250;
/** 100 ms for 1,000 instances. It limits a stream to about 2 MB/s. */
const PAUSE_MS_PER_INSTANCE = 0.1;

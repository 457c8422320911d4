/** All metrics of a node, for agents and applications alike. */
import { openCaches } from '../../features/cache/api/caches.ts';
import type { LiveCluster } from '../live-cluster.ts';
import { CACHE_METRICS } from './cache-metrics.ts';
import { CALL_METRICS, LOCK_METRICS } from './lock-metrics.ts';
import { MEMBERSHIP_METRICS } from './membership-metrics.ts';
import { linesOf, metricText, type Metric } from './metric.ts';
import { NETWORK_METRICS } from './network-metrics.ts';
import { isJoined, NODE_METRICS, PROCESS_METRICS, type AgentFacts } from './node-metrics.ts';
import { SERVICE_CALL_METRICS, SERVICE_METRICS } from './service-metrics.ts';

/** Lines by the name of their metric. */
export type Reading = Readonly<Record<string, readonly string[] | undefined>>;

/** Media type of the text format of Prometheus. */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

const PARTS = [
  part(NODE_METRICS, (live, agent) => ({ ...agent, live, cluster: live.cluster })),
  part(PROCESS_METRICS, () => process),
  part(MEMBERSHIP_METRICS, ({ cluster }) =>
    isJoined(cluster) ? { ...cluster.counters(), cluster } : undefined,
  ),
  part(LOCK_METRICS, ({ cluster }) => cluster.lockStatus),
  part(CALL_METRICS, ({ calls }) => calls),
  part(SERVICE_METRICS, ({ cluster }) => cluster),
  part(SERVICE_CALL_METRICS, ({ calls }) => calls),
  part(CACHE_METRICS, ({ cluster }) => openCaches(cluster)),
  part(NETWORK_METRICS, ({ counters }) => counters),
];

export const METRICS: readonly Metric<never>[] = PARTS.flatMap(({ metrics }) => metrics);

export function readMetrics(live: LiveCluster, agent: AgentFacts = {}): Reading {
  return Object.fromEntries(PARTS.flatMap(({ read }) => read(live, agent)));
}

export function metricsText(reading: Reading, metrics: readonly Metric<never>[] = METRICS): string {
  return metrics.map((metric) => metricText(metric, reading[metric.name] ?? [])).join('');
}

interface Part {
  readonly metrics: readonly Metric<never>[];
  readonly read: (live: LiveCluster, agent: AgentFacts) => [name: string, lines: string[]][];
}

/** @param sourceOf returns undefined if these metrics do not exist now */
function part<T>(
  metrics: readonly Metric<T>[],
  sourceOf: (live: LiveCluster, agent: AgentFacts) => T | undefined,
): Part {
  return {
    metrics,
    read: (live, agent) => {
      const source = sourceOf(live, agent);
      return source === undefined ? [] : metrics.map((each) => [each.name, linesOf(each, source)]);
    },
  };
}

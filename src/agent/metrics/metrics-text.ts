import type { Cluster } from '../../cluster/cluster.ts';
import type { AgentInfo } from '../client/agent-info.ts';
import { AGENT_METRICS } from './agent-metrics.ts';
import { MEMBERSHIP_METRICS } from './membership-metrics.ts';
import { metricText, type Metric } from './metric.ts';
import { NETWORK_METRICS } from './network-metrics.ts';
import { PROCESS_METRICS } from './process-metrics.ts';

/** Media type of the text format of Prometheus. */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** Returns the metrics of an agent and its process. */
export function metricsText(cluster: Cluster, info: AgentInfo): string {
  return [
    textOf(AGENT_METRICS, info),
    info.protocol === null ? '' : textOf(MEMBERSHIP_METRICS, { ...cluster.counters(), cluster }),
    textOf(NETWORK_METRICS, info.counters),
    textOf(PROCESS_METRICS, process),
  ].join('');
}

function textOf<T>(metrics: readonly Metric<T>[], source: T): string {
  return metrics.map((metric) => metricText(metric, source)).join('');
}

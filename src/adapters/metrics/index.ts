/** The metrics of an agent, for an application. */
import workers from 'node:cluster';
import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import type { Cluster } from '../../cluster/cluster.ts';
import { badArgument, checkName, checkOptionNames } from '../../core/arguments.ts';
import { ipOf, withoutStream } from '../../core/index.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { METRICS_TYPE, metricsText, readMetrics } from '../../live/metrics/read-metrics.ts';
import { checkCluster } from '../check-cluster.ts';
import { GROUP_NAME_BYTES_MAX } from '../peer-group.ts';
import { GROUP_METRICS, groupOf } from './metrics-group.ts';

/** Options for {@link createMetrics}. */
export interface MetricsOptions {
  /**
   * Group name for processes that share an HTTP port. Whichever one is scraped reports metrics for
   * the whole group, with a `member` label. Set to false to report only this process's metrics.
   * Default: the workers of a pm2 or `node:cluster` application form a group.
   */
  readonly group?: string | false | undefined;
}

/** A process's Prometheus metrics, created by {@link createMetrics}. */
export interface Metrics {
  /** Value for the `Content-Type` header. */
  readonly contentType: string;
  /**
   * Resolves to the metrics in the Prometheus text format.
   *
   * @param others metrics from another library to include; they take precedence if names collide
   */
  text(others?: string): Promise<string>;
}

/**
 * Returns this process's Prometheus metrics, to serve from your own route. Call it at startup, so
 * the other processes in its `group` can include it in their responses.
 *
 * @example
 * const metrics = createMetrics(cluster);
 * app.get('/metrics', async (_, response) => {
 *   response.type(metrics.contentType).send(await metrics.text());
 * });
 *
 * @throws UsageError BAD_OPTION, or NOT_PERMITTED in a group
 */
export function createMetrics(cluster: Cluster, options: MetricsOptions = {}): Metrics {
  checkCluster('createMetrics', cluster);
  checkOptionNames('metrics', options, ['group']);
  const live = liveClusterOf('metrics', cluster);
  const { group: name = workers.isWorker && workersName(cluster) } = options;
  if (name !== false) checkName('metrics: group', name, GROUP_NAME_BYTES_MAX);
  const group = name === false ? undefined : groupOf(live, name);
  return {
    contentType: METRICS_TYPE,
    async text(others = '') {
      if (typeof others !== 'string')
        throw badArgument('metrics.text', 'expected a string, such as `await register.metrics()`');
      const taken = new Set(others.match(/^\w+/gm));
      const reading = (await group?.read()) ?? readMetrics(live);
      return (
        metricsText(
          reading,
          GROUP_METRICS.filter((metric) => !taken.has(metric.name)),
        ) + others
      );
    },
  };
}

/** The daemon of pm2 is the parent of all its applications, and gives each its `name`. */
function workersName({ members, name }: Cluster): string {
  const address = members.get(name)?.address;
  const machine = [hostname(), address && ipOf(withoutStream(address))];
  const place = JSON.stringify([machine, process.ppid, process.env['name']]);
  return `workers-${createHash('sha256').update(place).digest('hex').slice(0, 16)}`;
}

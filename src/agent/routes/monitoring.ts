import { z } from 'zod';
import { route } from '../api/route.ts';
import { healthOf } from '../../cluster/health.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { METRICS_TYPE, metricsText, readMetrics } from '../../live/metrics/read-metrics.ts';

const health = z.object({ phase: z.string(), troubles: z.array(z.string()).optional() });

export const monitoringRoutes = [
  route('GET', '/v1/health/live', {
    role: 'none',
    summary: 'Liveness check: succeeds as long as the process is responsive',
    isVital: true,
    answer: health,
    handle: ({ agent }) => healthOf(agent.cluster),
  }),
  route('GET', '/v1/health/ready', {
    role: 'none',
    summary: 'Readiness check: 200 if the node has joined and can accept work, otherwise 503',
    isVital: true,
    answer: health,
    statuses: [200, 503],
    handle: ({ agent: { cluster }, context }) =>
      context.json(healthOf(cluster), cluster.isReady ? 200 : 503),
  }),
  route('GET', '/metrics', {
    role: 'read',
    summary: 'Node and process metrics in the Prometheus text format',
    textType: 'text/plain',
    handle: ({ agent, context }) => {
      const { handlers, https } = agent.info();
      const facts = { commands: { ...handlers }, httpsExpiresMs: https?.expires };
      const reading = readMetrics(liveClusterOf('metrics', agent.cluster), facts);
      return context.body(metricsText(reading), 200, { 'content-type': METRICS_TYPE });
    },
  }),
];

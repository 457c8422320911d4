import { METRICS_TYPE, metricsText } from '../metrics/metrics-text.ts';
import { route } from '../api/route.ts';

export const metricsRoutes = [
  route({
    method: 'GET',
    path: '/metrics',
    role: 'read',
    summary: 'Metrics of the node and its process as text for Prometheus',
    handle: ({ agent, context }) =>
      context.body(metricsText(agent.cluster, agent.info()), 200, { 'content-type': METRICS_TYPE }),
  }),
];

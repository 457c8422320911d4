export { createMetrics, type Metrics, type MetricsOptions } from '../adapters/metrics/index.ts';
export type { TracingContexts } from '../membership/api/diagnostics.ts';

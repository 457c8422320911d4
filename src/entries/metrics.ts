export { createMetrics, type Metrics, type MetricsOptions } from '../adapters/metrics/index.ts';
export type { TracingContexts } from '../membership/api/diagnostics.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';

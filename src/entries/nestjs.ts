export { ClusterJob, ClusterSingleton } from '../adapters/nestjs/decorators.ts';
export type { ClusterJobOptions, ScheduledRun } from '../adapters/nestjs/decorators.ts';
export { ClusterHealthIndicator } from '../adapters/nestjs/health-indicator.ts';
export { HearsayModule, type HearsayModuleAsyncOptions } from '../adapters/nestjs/module.ts';
export { createThrottlerStorage } from '../adapters/nestjs/throttler-storage.ts';
export type { ClusterThrottlerStorage } from '../adapters/nestjs/throttler-storage.ts';

export { ClusterJob, ClusterSingleton } from '../adapters/nestjs/decorators.ts';
export type { ClusterJobOptions, ScheduledRun } from '../adapters/nestjs/decorators.ts';
export { ClusterHealthIndicator } from '../adapters/nestjs/health-indicator.ts';
export { HearsayModule, type HearsayModuleAsyncOptions } from '../adapters/nestjs/module.ts';
export { createThrottlerStorage } from '../adapters/nestjs/throttler-storage.ts';
export type { ClusterThrottlerStorage } from '../adapters/nestjs/throttler-storage.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './rate-limit.ts';

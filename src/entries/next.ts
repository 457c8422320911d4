export { createCacheHandler } from '../adapters/next/index.ts';
export type { CacheHandlerOptions, CacheHandler } from '../adapters/next/index.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';

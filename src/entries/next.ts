export { createCacheHandler } from '../adapters/next/index.ts';
export type { CacheHandlerOptions, CacheHandler } from '../adapters/next/index.ts';

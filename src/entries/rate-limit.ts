export { type RateLimitStoreOptions, createStore } from '../adapters/rate-limit/index.ts';

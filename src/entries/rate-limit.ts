export {
  type CreateStoreOptions,
  type RateLimitStore,
  type RateLimitStoreOptions,
  createStore,
} from '../adapters/rate-limit/index.ts';

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './hearsay.ts';

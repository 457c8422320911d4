export { createKeyvStore, type KeyvStore, type KeyvStoreOptions } from '../adapters/keyv.ts';

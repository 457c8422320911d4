/** A store for express-rate-limit that shares its counts with the other members. */
import type { ClientRateLimitInfo, Store } from 'express-rate-limit';
import { createHash, randomInt } from 'node:crypto';
import { badArgument, checkCount, checkOptionNames } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { checkCluster } from '../check-cluster.ts';
import { totalHits, type ClientHits } from './hit-table.ts';
import { HASH_LENGTH, SharedHits } from './shared-hits.ts';

export interface RateLimitStoreOptions {
  /** Stores with the same name share counts. Each limiter needs its own. Default: `default`. */
  readonly name?: string | undefined;
  /** Time between two messages to each other store: 1 to 60,000 ms. Default: 100. */
  readonly syncMs?: number | undefined;
  /** Counters in memory. A client has one for each process that it has used. Default: 100,000. */
  readonly countersMax?: number | undefined;
}

/**
 * Returns the store for one limiter: `rateLimit({ store: createStore(cluster) })`.
 *
 * @throws UsageError BAD_OPTION or HANDLER_TAKEN
 */
export function createStore(cluster: Cluster, options: RateLimitStoreOptions = {}) {
  checkCluster('createStore', cluster);
  checkOptionNames('createStore', options, ['name', 'syncMs', 'countersMax']);
  const { name = 'default', syncMs = 100, countersMax = 100_000 } = options;
  checkCount('createStore: syncMs', syncMs, 1);
  if (syncMs > SYNC_MS_MAX) throw badArgument('createStore: syncMs', `give at most ${SYNC_MS_MAX}`);
  checkCount('createStore: countersMax', countersMax, 1);
  const hits = new SharedHits(cluster, name, syncMs, countersMax);
  const storeId = randomInt(STORE_IDS);
  const readOwn = (clientKey: string) => {
    const key = hashedKey(clientKey);
    const client = hits.read(key);
    const [, added = 0, removed = 0] = client?.counters.find(([id]) => id === storeId) ?? [];
    return { key, resets: client?.resets ?? 0, added, removed };
  };
  const infoOf = (client: ClientHits): ClientRateLimitInfo => ({
    totalHits: totalHits(client),
    resetTime: new Date(hits.endMs),
  });
  return {
    prefix: `hearsay/${name}/`,
    localKeys: false,
    init({ windowMs }: { readonly windowMs: number }) {
      checkCount('rateLimit: windowMs', windowMs, 1);
      hits.windowMs = windowMs;
    },
    get(clientKey) {
      const client = hits.read(hashedKey(clientKey));
      return client && infoOf(client);
    },
    increment(clientKey) {
      const { key, resets, added, removed } = readOwn(clientKey);
      return infoOf(hits.write({ key, resets, counters: [[storeId, added + 1, removed]] }));
    },
    decrement(clientKey) {
      const { key, resets, added, removed } = readOwn(clientKey);
      if (added > removed) hits.write({ key, resets, counters: [[storeId, added, removed + 1]] });
    },
    resetKey(clientKey) {
      const { key, resets } = readOwn(clientKey);
      hits.write({ key, resets: resets + 1, counters: [[storeId, 0, 0]] });
    },
    shutdown: () => hits.close(),
  } satisfies Store;
}

/** Gives all keys one size. A `keyGenerator` in JavaScript can return any type. */
function hashedKey(key: unknown): string {
  return createHash('sha256')
    .update(String(key))
    .digest()
    .toString('base64', 0, HASH_LENGTH * 0.75);
}

/** A minute, the default window. */
const SYNC_MS_MAX = 60_000;
/** V8 stores smaller numbers without an allocation. */
const STORE_IDS = 2 ** 30;

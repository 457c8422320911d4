/** A store for express-rate-limit that shares its counts with the other members. */
import type { ClientRateLimitInfo } from 'express-rate-limit';
import { createHash } from 'node:crypto';
import { badArgument, checkCount, checkOptionNames } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { checkCluster } from '../check-cluster.ts';
import { counterOf, totalHits, type ClientHits } from './hit-table.ts';
import { OwnerCalls, type Call, type Count } from './owner-calls.ts';
import { HASH_LENGTH, SharedHits, WINDOW_MS_MAX } from './shared-hits.ts';

/** Options for a rate limit store. */
export interface RateLimitStoreOptions {
  /** Stores with the same name share counts. Each limiter needs its own. Default: `default`. */
  readonly name?: string | undefined;
  /** How often new counts are sent to the other processes: 1 to 60,000 ms. Default: 100. */
  readonly syncMs?: number | undefined;
  /**
   * Maximum number of counters in memory. Each client uses one counter per process that has served
   * it. Default: 100,000.
   */
  readonly countersMax?: number | undefined;
}

/** Options for {@link createStore}. */
export interface CreateStoreOptions<Exact extends boolean = boolean> extends RateLimitStoreOptions {
  /**
   * If true, one process counts all of a client's requests, at the cost of a round trip per
   * request. If false, each process decides immediately using its own copy of the counts, so a
   * burst can get the full limit from every process. Default: true.
   */
  readonly exact?: Exact | undefined;
}

/** The methods of an exact store return promises. */
type Result<T, Exact extends boolean> = Exact extends true ? Promise<T> : T;

interface Counting<Exact extends boolean> {
  /** Returns a client's hit count and reset time, without counting a request. */
  get(key: string): Result<ClientRateLimitInfo | undefined, Exact>;
  /** Counts a request. Returns the client's new hit count and reset time. */
  increment(key: string): Result<ClientRateLimitInfo, Exact>;
  /** Undoes one counted request. */
  decrement(key: string): Result<void, Exact>;
  /** Resets a client's count in all processes. */
  resetKey(key: string): Result<void, Exact>;
  /** Stops sharing counts with the other processes. */
  shutdown(): void;
}

/** Store for express-rate-limit, created by {@link createStore}. The limiter calls its methods. */
export interface RateLimitStore<Exact extends boolean = true> extends Counting<Exact> {
  /** Identifies this store for the limiter: `hearsay/NAME/`. */
  readonly prefix: string;
  /** Tells the limiter that other processes share the counts. */
  readonly localKeys: false;
  /**
   * Sets the window length, in ms. If it's invalid, all other methods fail too, because the limiter
   * merely logs errors thrown by `init`.
   */
  init(options: { readonly windowMs: number | string }): void;
}

/**
 * Returns a store for express-rate-limit that enforces one limit across all processes. Each limiter
 * needs its own store and `name`. Its methods return promises, unless `exact` is false.
 *
 * @example
 * app.use(rateLimit({ limit: 100, store: createStore(cluster) }));
 *
 * @throws UsageError BAD_OPTION, HANDLER_TAKEN or NOT_PERMITTED
 */
export function createStore<Exact extends boolean = true>(
  cluster: Cluster,
  options?: CreateStoreOptions<Exact>,
): RateLimitStore<NoInfer<Exact>>;
export function createStore(
  cluster: Cluster,
  options: CreateStoreOptions = {},
): RateLimitStore<boolean> {
  checkCluster('createStore', cluster);
  checkOptionNames('createStore', options, ['name', 'exact', 'syncMs', 'countersMax']);
  const { name = 'default', exact = true } = options;
  if (typeof exact !== 'boolean') throw badArgument('createStore: exact', 'expected a boolean');
  const hits = new SharedHits(cluster, { name, exact, ...sharingOf('createStore', options) });
  const counting: Counting<boolean> = exact ? countAtOwner(cluster, name, hits) : countHere(hits);
  let givenWindow: unknown = hits.windowMs;
  const checkedKey = (key: unknown): string => {
    parseWindow(givenWindow);
    return hashedKey(key);
  };
  return {
    prefix: `hearsay/${name}/`,
    localKeys: false,
    init({ windowMs }) {
      givenWindow = windowMs;
      hits.windowMs = parseWindow(windowMs);
    },
    get: (key) => counting.get(checkedKey(key)),
    increment: (key) => counting.increment(checkedKey(key)),
    decrement: (key) => counting.decrement(checkedKey(key)),
    resetKey: (key) => counting.resetKey(checkedKey(key)),
    shutdown: () => counting.shutdown(),
  };
}

/** @throws UsageError BAD_OPTION */
export function sharingOf(
  what: string,
  { syncMs = 100, countersMax = 100_000 }: RateLimitStoreOptions,
): { syncMs: number; countersMax: number } {
  checkCount(`${what}: syncMs`, syncMs, 1);
  if (syncMs > SYNC_MS_MAX) throw badArgument(`${what}: syncMs`, `expected at most ${SYNC_MS_MAX}`);
  checkCount(`${what}: countersMax`, countersMax, 1);
  return { syncMs, countersMax };
}

function countHere(hits: SharedHits): Counting<false> {
  const { storeId } = hits;
  const readOwn = (key: string) => {
    const client = hits.read(key);
    const [, added, removed] = counterOf(client, storeId);
    return { resets: client?.resets ?? 0, added, removed };
  };
  const infoOf = (client: ClientHits): ClientRateLimitInfo => ({
    totalHits: totalHits(client),
    resetTime: new Date(hits.endMs),
  });
  return {
    get(key) {
      const client = hits.read(key);
      return client && infoOf(client);
    },
    increment(key) {
      const { resets, added, removed } = readOwn(key);
      return infoOf(hits.write({ key, resets, counters: [[storeId, added + 1, removed]] }));
    },
    decrement(key) {
      const { resets, added, removed } = readOwn(key);
      if (added > removed) hits.write({ key, resets, counters: [[storeId, added, removed + 1]] });
    },
    resetKey(key) {
      hits.checkCanReset();
      hits.write({ key, resets: readOwn(key).resets + 1, counters: [[storeId, 0, 0]] });
    },
    shutdown: () => hits.close(),
  };
}

function countAtOwner(cluster: Cluster, name: string, hits: SharedHits): Counting<true> {
  const owners = new OwnerCalls(cluster, name, hits);
  const call = (type: Call['type'], key: string) =>
    owners.call({ type, key, windowMs: hits.windowMs });
  const infoOf = (count: Count): ClientRateLimitInfo => ({
    totalHits: count.hits,
    resetTime: new Date(Date.now() + count.leftMs),
  });
  return {
    async get(key) {
      const count = await call('get', key);
      return count.leftMs === 0 ? undefined : infoOf(count);
    },
    increment: async (key) => infoOf(await call('increment', key)),
    decrement: async (key) => void (await call('decrement', key)),
    resetKey: async (key) => void (await call('reset', key)),
    shutdown: () => owners.close(),
  };
}

/**
 * Accepts text, as other stores do, because it often comes from an environment variable.
 *
 * @throws UsageError BAD_OPTION
 */
export function parseWindow(given: unknown, what = 'rateLimit: windowMs'): number {
  const ms = typeof given === 'string' ? Number(given) : given;
  if (typeof ms === 'number' && ms >= 1 && ms <= WINDOW_MS_MAX) return Math.ceil(ms);
  const advice = `expected 1 to ${WINDOW_MS_MAX} ms, not ${String(given)}`;
  throw badArgument(what, advice);
}

/** Gives all keys one size. A `keyGenerator` in JavaScript can return any type. */
export function hashedKey(key: unknown): string {
  return createHash('sha256')
    .update(String(key))
    .digest()
    .toString('base64', 0, HASH_LENGTH * 0.75);
}

/** A minute, the default window. */
const SYNC_MS_MAX = 60_000;

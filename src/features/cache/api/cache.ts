import { checkName, checkOptionNames } from '../../../core/arguments.ts';
import { limitArguments } from '../../../membership/api/limit-arguments.ts';
import { notRunningError, UsageError } from '../../../core/index.ts';
import { listedNames } from '../../../core/listed-names.ts';
import { patternError } from '../../kit/redis-habits.ts';
import type { CallEnded, Confirmations } from '../env.ts';
import { TAG_BYTES_MAX, VALUE_BYTES_MAX, type Target, type Value } from '../messages.ts';
import type { LocalTarget, Replacement } from '../invalidations.ts';
import { CacheHandle, type CacheContext } from './cache-handle.ts';
import { checkKey, entrySettingsOf, textOf } from './options.ts';
import type { CacheKey, CacheSettings, EntryOptions, LoadOptions } from './options.ts';
import { Reads, type Loader } from './reads.ts';
import { HotValues } from './value.ts';

/** Statistics for one cache in this process. */
export interface CacheStats {
  /** Reads served immediately from this process's memory. */
  readonly hits: number;
  /**
   * Reads that weren't hits. A miss served by another member or a concurrent call doesn't cause a
   * load.
   */
  readonly misses: number;
  /** Loader calls in this process. With Keyv, this counts `set` calls that follow a miss. */
  readonly loads: number;
  /** Loads that failed. */
  readonly failedLoads: number;
  /** Reads that returned an expired value because the load failed or was overdue. */
  readonly staleReads: number;
  /** Calls to `set`, `delete`, `deleteByTag` and `clear`. */
  readonly invalidations: number;
  /** Invalidations that at least one member didn't confirm. */
  readonly unconfirmed: number;
  /** Entries evicted to make room. */
  readonly evictions: number;
  /** Number of times all entries were dropped because of a missed invalidation. */
  readonly resets: number;
  /** Number of entries currently in memory. */
  readonly entries: number;
  /** Memory currently used by the entries, in bytes. */
  readonly bytes: number;
  /** True while most members are unresponsive, in which case only recent entries are served. */
  readonly isCutOff: boolean;
}

/**
 * An in-memory cache in each process, returned by `cluster.cache`. Concurrent misses across all
 * processes trigger a single load, which prevents stampedes. Invalidations reach all processes.
 *
 * Values are JSON, and may also contain Date, bigint, Map, Set, Uint8Array and Buffer values. Each
 * caller gets its own copy. An entity whose `toJSON` returns an object is replaced by that object.
 * Other class instances, such as a `URL` or a `Temporal.Instant`, are rejected with VALUE_UNUSABLE
 * unless you set a `serializer`.
 *
 * @example
 * const users = cluster.cache('users', { ttlMs: 60_000 });
 * const user = await users.getOrLoad(id, () => database.findUser(id));
 * await database.rename(id, 'Ada');
 * await users.delete(id);
 */
export class Cache<T = unknown> {
  /** Name of the cache. Processes that use the same name share it. */
  readonly name: string;
  /** This cache's options, with defaults filled in. */
  readonly options: CacheSettings;
  readonly #context: CacheContext;
  readonly #node: CacheContext['handle']['node'];
  readonly #hot: HotValues;
  readonly #handle: CacheHandle;
  readonly #reads: Reads;

  static {
    limitArguments(this.prototype, {
      rejects: {
        getOrLoad: ['key', 'load', 'options'],
        get: ['key'],
        set: ['key', 'value', 'options'],
        delete: ['key'],
        deleteByTag: ['tag'],
        clear: [],
      },
    });
  }

  /** @internal */
  constructor(name: string, options: CacheSettings, context: CacheContext) {
    this.name = name;
    this.options = options;
    this.#context = context;
    this.#node = context.handle.node;
    this.#hot = new HotValues(options.bytesMax);
    this.#handle = new CacheHandle(name, options, context);
    this.#reads = new Reads(this.#handle);
  }

  /** Hits, misses and size of this cache in this process. */
  get stats(): CacheStats {
    const { feature, local } = this.#handle.opened ?? {};
    const { evictions = 0, size: entries = 0, bytes = 0 } = local?.store ?? {};
    const isCutOff = feature?.isCutOff ?? false;
    const loads = this.#handle.counts.loads + (local?.fills.count ?? 0);
    return {
      ...this.#handle.counts,
      loads,
      evictions,
      resets: local?.resets ?? 0,
      entries,
      bytes,
      isCutOff,
    };
  }

  /**
   * Returns the value for a key. If no process has it, just one caller in the cluster runs its
   * `load`, and the others share the result. `undefined` isn't cached, so return `null` to remember
   * that something doesn't exist. After `leave()`, values are loaded but not cached.
   *
   * Rejects with whatever `load` throws, or with LOAD_TIMEOUT, LOAD_NESTED, KEY_UNUSABLE,
   * VALUE_UNUSABLE or BAD_OPTION.
   *
   * @param key a number, or a string of 1 to 1,024 bytes
   */
  getOrLoad<V extends T | undefined>(
    key: CacheKey,
    load: Loader<V>,
    options?: LoadOptions,
  ): Promise<unknown extends T ? V : T | (V & undefined)> {
    const text = textOf(key);
    const result =
      this.#hit(text, options) ??
      this.#node.wrapPromise(this.#reads.getOrLoad(text, load, options));
    return result as Promise<never>;
  }

  /** Returns the value for a key from this or another member, or undefined on a miss. */
  get(key: CacheKey): Promise<T | undefined> {
    const text = textOf(key);
    return (this.#hit(text) ?? this.#node.wrapPromise(this.#reads.get(text))) as Promise<
      T | undefined
    >;
  }

  /**
   * Replaces the value of a key, and resolves like {@link delete}. If it rejects with
   * VALUE_UNUSABLE or VALUE_TOO_LARGE, the old value is deleted.
   */
  set(key: CacheKey, value: T, options: EntryOptions = {}): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#set(textOf(key), value, options));
  }

  /**
   * Invalidates a key in all processes. Call it after updating the source data. Once it resolves,
   * no member that confirmed will return the old value, even from a load that started earlier.
   * Rejects with NOT_RUNNING or KEY_UNUSABLE, as for a pattern such as `user:*` that matches other
   * keys in any process and isn't a key itself.
   */
  delete(key: CacheKey): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#delete('cache.delete', 'key', textOf(key)));
  }

  /** Invalidates all entries with this tag in all processes. Resolves like {@link delete}. */
  deleteByTag(tag: CacheKey): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#delete('cache.deleteByTag', 'tag', textOf(tag)));
  }

  /** Invalidates all entries in all processes. Resolves like {@link delete}. */
  clear(): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#delete('cache.clear', 'all', ''));
  }

  /** @internal Like `get`, for a caller that loads a missing value and then calls `setToFill`. */
  async getToFill(store: object, key: string, tags: readonly string[]): Promise<T | undefined> {
    const value = await this.get(key);
    const { opened } = this.#handle;
    if (value !== undefined || opened === undefined) return value;
    const { now } = this.#handle.clocks(opened.offsets);
    opened.local.fills.begin(store, key, tags, now, this.options.timeoutMs);
    return undefined;
  }

  /** @internal Like `set`, but it does not undo a delete since `getToFill`. See `fills.ts`. */
  setToFill(store: object, key: string, value: T, options: EntryOptions): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#set(key, value, options, store));
  }

  /** @internal Like `delete` or `deleteByTag`, for a store that also calls `setToFill`. */
  deleteAs(store: object, scope: 'key' | 'tag', name: string): Promise<Confirmations> {
    const what = scope === 'key' ? 'cache.delete' : 'cache.deleteByTag';
    return this.#node.wrapPromise(this.#delete(what, scope, name, store));
  }

  #hit(key: string, options?: LoadOptions): Promise<unknown> | undefined {
    const entry = this.#handle.entry(key);
    if (entry === undefined || options?.signal?.aborted) return undefined;
    const tags = options?.tags;
    if (Array.isArray(tags) && tags.some((tag: CacheKey) => !entry.tags.includes(textOf(tag))))
      return undefined;
    const data = this.#hot.read(entry);
    const turnEnd =
      ++this.#handle.counts.hits % HITS_IN_A_ROW === 0 && this.#node.platform.yieldIfBusy?.();
    const result = turnEnd ? turnEnd.then(() => data) : Promise.resolve(data);
    return this.options.serializer ? result.then((one) => this.#handle.revive(one)) : result;
  }

  async #set(
    key: string,
    content: unknown,
    options: EntryOptions,
    store?: object,
  ): Promise<Confirmations> {
    checkKey('cache.set', key);
    checkOptionNames('cache.set', options, ['ttlMs', 'tags']);
    const { tags, ttlMs } = entrySettingsOf('cache.set', options, this.options);
    const target = { scope: 'key', name: key, store } as const;
    let value: Value | undefined;
    try {
      value = this.#handle.encode(key, content, VALUE_BYTES_MAX);
      const excess = this.#handle.excessOf(key, value, tags);
      if (excess !== undefined) throw new UsageError('VALUE_TOO_LARGE', `${excess}: split it`);
    } catch (error) {
      await this.#write('cache.set', target); // The caller knows that the old value is wrong.
      throw error;
    }
    const replacement = value ? { value, tags, ttlMs } : undefined;
    return (await this.#write('cache.set', target, replacement)).result;
  }

  async #delete(
    what: string,
    scope: Target['scope'],
    name: string,
    store?: object,
  ): Promise<Confirmations> {
    if (scope === 'key') checkKey(what, name);
    if (scope === 'tag') checkName(`${what}: tag`, name, TAG_BYTES_MAX);
    const { result, matched } = await this.#write(what, { scope, name, store });
    if (result.found || !matched) return result;
    throw patternError(what, 'give the entries a common tag, and pass that to `deleteByTag`');
  }

  async #write(
    what: string,
    target: Omit<LocalTarget, 'cache'>,
    replacement?: Replacement,
  ): Promise<{ readonly result: Confirmations; readonly matched: boolean }> {
    if (this.#handle.open() === undefined) throw notRunningError(what);
    this.#handle.counts.invalidations++;
    const { confirmed, unconfirmed, found, matched, silent } = (await this.#context.calls.start(
      (feature, env, id) => feature.write(env, id, { cache: this.name, ...target }, replacement),
    )) as Extract<CallEnded, { type: 'cache-written' }>;
    if (unconfirmed.length > 0) this.#handle.counts.unconfirmed++;
    if (silent.length > 0) {
      const text = `${listedNames(silent)} did not confirm an invalidation`;
      const causes = 'may be paused, unreachable or powered off';
      this.#context.warn('unconfirmed', `cache "${this.name}": ${text}, and ${causes}`);
    }
    if (this.#node.isGuest && confirmed.length + silent.length === 0) {
      const advice =
        unconfirmed.length > 0
          ? `retry the call, because ${listedNames(unconfirmed)} may still have the old value`
          : 'check that the application is running in the same cluster';
      this.#context.warn('alone', `${what}: this guest could not reach any member: ${advice}`);
    }
    // If no other member has the cache, this call has not waited for anything.
    await this.#node.platform.yieldIfBusy?.();
    return { result: { confirmed, unconfirmed, found }, matched };
  }
}

/** A loop of hits lets input through. Asking after each one would read the clock twice. */
const HITS_IN_A_ROW = 64;

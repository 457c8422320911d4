import { badArgument, checkFunction, checkName } from '../../../core/arguments.ts';
import { HearsayError, notRunningError, UsageError } from '../../../core/index.ts';
import { listedNames } from '../../../core/listed-names.ts';
import { describeError } from '../../../core/logger.ts';
import { createAbortController, type Signal } from '../../../membership/api/node-handle.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import type { PendingCalls } from '../../kit/pending-calls.ts';
import { warnOfWildcard } from '../../kit/redis-habits.ts';
import type { CallEnded, Clocks, Confirmations } from '../env.ts';
import type { LocalCache } from '../local-cache.ts';
import { TAG_BYTES_MAX, VALUE_BYTES_MAX, type Target, type Value } from '../messages.ts';
import type { CacheFeature, Replacement } from '../protocol.ts';
import { Entry, memoryOf } from '../store.ts';
import { checkKey, entrySettingsOf, type CacheSettings, type EntryOptions } from './options.ts';
import { decode, encode, HotValues } from './value.ts';

/** Reads a value from its source. `signal` is aborted after `timeoutMs`. */
export type Loader<T> = (load: {
  readonly key: string;
  readonly signal: Signal;
}) => T | PromiseLike<T>;

/** Counts of one cache in this process. */
export interface CacheStats {
  /** Reads that the memory of this process has answered at once. */
  readonly hits: number;
  /** All other reads. Those that another member or call has answered cause no load. */
  readonly misses: number;
  /** Calls of a loader in this process. */
  readonly loads: number;
  /** Loads that have failed. */
  readonly failedLoads: number;
  /** Reads that got an expired value, because their load had failed. */
  readonly staleReads: number;
  /** Calls of `set`, `delete`, `deleteByTag` and `clear`. */
  readonly invalidations: number;
  /** Invalidations that some member did not confirm. */
  readonly unconfirmed: number;
  /** Entries that were removed to make room. */
  readonly evictions: number;
  /** Times that all entries were dropped because of a missed invalidation. */
  readonly resets: number;
  /** Number of entries in memory now. */
  readonly entries: number;
  /** Memory that the entries take now, in bytes. */
  readonly bytes: number;
  /** True while most members do not reply, so that only recent entries are used. */
  readonly isCutOff: boolean;
}

/** What the caches of a node share. */
export interface CacheContext {
  readonly handle: FeatureHandle<CacheFeature>;
  readonly calls: PendingCalls<CacheFeature, CallEnded>;
  /** Warns at intervals for each cause. */
  warn(cause: string, text: string): void;
}

/** The cache on the current instance of the node. */
interface Opened {
  readonly feature: CacheFeature;
  readonly local: LocalCache;
  /** The clocks of the protocol minus those of the platform. */
  readonly offsets: Clocks;
}

/**
 * Cache in the memory of each process, from `cluster.cache`. Simultaneous misses in all processes
 * cause one load, so there is no stampede. An invalidation reaches all processes.
 *
 * Values are JSON, which may contain dates, or a Uint8Array. Each caller gets its own copy. An
 * instance of a class comes back as its JSON, and a Buffer as a Uint8Array. A Map, a bigint or NaN
 * is refused with VALUE_UNUSABLE.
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
  /** The options of this cache, with their defaults. */
  readonly options: CacheSettings;
  readonly #context: CacheContext;
  readonly #node: CacheContext['handle']['node'];
  readonly #hot: HotValues;
  readonly #counts = {
    hits: 0,
    misses: 0,
    loads: 0,
    failedLoads: 0,
    staleReads: 0,
    invalidations: 0,
    unconfirmed: 0,
  };
  #opened: Opened | undefined;
  /** The key whose loader is on the stack. */
  #loadingKey: string | undefined;

  /** @internal */
  constructor(name: string, options: CacheSettings, context: CacheContext) {
    this.name = name;
    this.options = options;
    this.#context = context;
    this.#node = context.handle.node;
    this.#hot = new HotValues(options.bytesMax);
    this.#open();
    this.#node.events.on('instance-ended', () => (this.#opened = undefined));
  }

  /** Hits, misses and size of this cache in this process. */
  get stats(): CacheStats {
    const { feature, local } = this.#opened ?? {};
    const { evictions = 0, size: entries = 0, bytes = 0 } = local?.store ?? {};
    const isCutOff = feature?.isCutOff ?? false;
    return { ...this.#counts, evictions, resets: local?.resets ?? 0, entries, bytes, isCutOff };
  }

  /**
   * Returns the value of a key. If no process has it, only one caller in the cluster runs its
   * `load`, and the others get that result. `undefined` is not cached, so return `null` to remember
   * that something does not exist. After `leave()`, the value is loaded and not cached.
   *
   * Rejects with the error of `load`, LOAD_TIMEOUT, LOAD_NESTED, KEY_UNUSABLE, VALUE_UNUSABLE or
   * BAD_OPTION.
   *
   * @param key text of 1 to 1,024 bytes
   */
  getOrLoad<V extends T | undefined>(
    key: string,
    load: Loader<V>,
    options?: EntryOptions,
  ): Promise<unknown extends T ? V : T | (V & undefined)> {
    const result = this.#hit(key) ?? this.#node.wrapPromise(this.#getOrLoad(key, load, options));
    return result as Promise<never>;
  }

  /** Returns the value of a key from this or another member, or undefined. */
  get(key: string): Promise<T | undefined> {
    return (this.#hit(key) ?? this.#node.wrapPromise(this.#get(key))) as Promise<T | undefined>;
  }

  /**
   * Replaces the value of a key, and resolves like {@link delete}. If it rejects with
   * VALUE_UNUSABLE or VALUE_TOO_LARGE, the old value is deleted.
   */
  set(key: string, value: T, options: EntryOptions = {}): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#set(key, value, options));
  }

  /**
   * Invalidates a key in all processes. Call it after you have changed the data in its source. When
   * it resolves, no member that has confirmed returns the old value, not even from a load that
   * began earlier. Rejects with KEY_UNUSABLE or NOT_RUNNING.
   */
  delete(key: string): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#delete('cache.delete', 'key', key, arguments.length - 1));
  }

  /** Invalidates all entries with this tag in all processes. Resolves like {@link delete}. */
  deleteByTag(tag: string): Promise<Confirmations> {
    return this.#node.wrapPromise(
      this.#delete('cache.deleteByTag', 'tag', tag, arguments.length - 1),
    );
  }

  /** Invalidates all entries in all processes. Resolves like {@link delete}. */
  clear(): Promise<Confirmations> {
    return this.#node.wrapPromise(this.#delete('cache.clear', 'all', '', arguments.length));
  }

  /** Returns undefined unless the node has joined and runs. */
  #open(): Opened | undefined {
    if (this.#node.phase !== 'running') return undefined;
    const { bytesMax, staleOnErrorMs: staleMs, version } = this.options;
    return (this.#opened ??= this.#context.handle.command('cache', (feature, env) => {
      const { now, wallMs } = this.#clocks(NO_OFFSETS);
      const offsets = { now: env.now - now, wallMs: env.wallMs - wallMs };
      const local = feature.open(env, this.name, { bytesMax, staleMs }, version);
      return { feature, local, offsets };
    }));
  }

  #entry(key: string, staleMs: number): Entry | undefined {
    // Other members send no invalidations to a node that has announced its leave.
    if (this.#opened === undefined || !this.#context.handle.isRunning) return undefined;
    const { feature, local, offsets } = this.#opened;
    return feature.hit(this.#clocks(offsets), local, key, staleMs);
  }

  #clocks(offsets: Clocks): Clocks {
    const { platform } = this.#node;
    const now = platform.now();
    return { now: now + offsets.now, wallMs: (platform.wallMs?.() ?? now) + offsets.wallMs };
  }

  #hit(key: string): Promise<unknown> | undefined {
    const entry = this.#entry(key, 0);
    if (entry === undefined) return undefined;
    const value = this.#hot.read(entry);
    const turnEnd =
      ++this.#counts.hits % HITS_IN_A_ROW === 0 && this.#node.platform.yieldIfBusy?.();
    return turnEnd ? turnEnd.then(() => value) : Promise.resolve(value);
  }

  async #get(key: string): Promise<unknown> {
    checkKey('cache.get', key);
    const end = await this.#ask(key, [], 0);
    return end?.type === 'cache-read' ? decode(end.value ?? '') : undefined;
  }

  async #getOrLoad(
    key: string,
    load: Loader<unknown>,
    options: EntryOptions = {},
  ): Promise<unknown> {
    checkKey('cache.getOrLoad', key);
    checkFunction('cache.getOrLoad: load', load);
    const { tags, ttlMs } = entrySettingsOf('cache.getOrLoad', options, this.options);
    if (key === this.#loadingKey) {
      const text = `${this.#describe(key)}: its loader calls getOrLoad with the same key`;
      throw new UsageError('LOAD_NESTED', `${text}: read the source there, or use another key`);
    }
    const complete = this.#context.handle.later({ whileLeaving: true });
    const end = await this.#ask(key, tags, this.options.timeoutMs);
    if (end?.type === 'cache-read') return decode(end.value!);
    if (end?.type === 'cache-load-failed') return this.#staleOr(end.error, key);
    let value: Value;
    try {
      value = this.#encode(key, await this.#traceLoad(key, load));
    } catch (error) {
      this.#counts.failedLoads++;
      const isFinal = error instanceof HearsayError && error.code === 'LOAD_TIMEOUT';
      if (end) complete(({ misses }, env) => misses.failLoad(env, end.id, error, isFinal));
      return this.#staleOr(error, key);
    }
    if (end)
      complete(({ misses }, env) =>
        misses.finishLoad(env, end.id, value, value === '' ? 0 : ttlMs),
      );
    const excess = this.#excessOf(key, value, tags);
    if (excess !== undefined) this.#context.warn('large', `${excess}, so it is loaded more often`);
    return decode(value); // The first caller gets what later ones will get.
  }

  /** Returns undefined if the node does not run, or stops. */
  async #ask(key: string, tags: readonly string[], loadMs: number): Promise<CallEnded | undefined> {
    this.#counts.misses++;
    const cache = this.#open()?.local;
    if (this.#node.phase === 'stopped')
      this.#node.warnOfUse(`cache "${this.name}": this node does not run, so nothing is cached`);
    const end =
      cache &&
      (await this.#context.calls
        .start((feature, env, id) => feature.read(env, { id, cache, key, tags, loadMs }))
        .catch(ignoreStop));
    // A node that owns the key has not waited for anything.
    await this.#node.platform.yieldIfBusy?.();
    return end;
  }

  #traceLoad(key: string, load: Loader<unknown>): Promise<unknown> {
    const tracer = this.#node.platform.tracing?.load;
    if (!tracer?.hasSubscribers) return this.#load(key, load);
    const context = { node: this.#node.name, cache: this.name, key };
    return tracer.trace(context, () => this.#load(key, load));
  }

  async #load(key: string, load: Loader<unknown>): Promise<unknown> {
    const { timeoutMs } = this.options;
    const controller = createAbortController();
    let cancel: (() => void) | undefined;
    this.#counts.loads++;
    try {
      return await new Promise((resolve, reject) => {
        cancel = this.#node.platform.after(timeoutMs, () => {
          const text = `${this.#describe(key)}: its loader has not ended within ${timeoutMs} ms`;
          const advice = 'raise timeoutMs, or check that it does not await getOrLoad of this key';
          const error = new HearsayError('LOAD_TIMEOUT', `${text}: ${advice}`);
          reject(error);
          controller.abort(error);
        });
        this.#loadingKey = key;
        try {
          // Node.js creates the signal at its first use, which takes longer than all the rest.
          const result = load({
            key,
            get signal() {
              return controller.signal;
            },
          });
          Promise.resolve(result).then(resolve, reject);
        } finally {
          this.#loadingKey = undefined;
        }
      });
    } finally {
      cancel?.();
    }
  }

  #staleOr(error: unknown, key: string): unknown {
    const { staleOnErrorMs } = this.options;
    const entry = staleOnErrorMs > 0 ? this.#entry(key, staleOnErrorMs) : undefined;
    if (entry === undefined) throw error;
    this.#counts.staleReads++;
    const text = `${this.#describe(key)}: an expired value is used, because its load has failed`;
    this.#context.warn('stale', `${text}: ${describeError(error)}`);
    return decode(entry.value);
  }

  async #set(key: string, content: unknown, options: EntryOptions): Promise<Confirmations> {
    checkKey('cache.set', key);
    const { tags, ttlMs } = entrySettingsOf('cache.set', options, this.options);
    let value: Value;
    try {
      value = this.#encode(key, content);
      const excess = this.#excessOf(key, value, tags);
      if (excess !== undefined) throw new UsageError('VALUE_TOO_LARGE', `${excess}: split it`);
    } catch (error) {
      await this.#write('cache.set', 'key', key); // The caller knows that the old value is wrong.
      throw error;
    }
    return this.#write('cache.set', 'key', key, value === '' ? undefined : { value, tags, ttlMs });
  }

  /** @param extra number of further arguments, which may be meant as keys or patterns */
  async #delete(
    what: string,
    scope: Target['scope'],
    name: string,
    extra: number,
  ): Promise<Confirmations> {
    if (extra > 0) throw badArgument(what, 'too many arguments: delete each key or tag by itself');
    if (scope === 'key') checkKey(what, name);
    if (scope === 'tag') checkName(`${what}: tag`, name, TAG_BYTES_MAX);
    warnOfWildcard(this.#node, what, name, 'give the entries one tag, and use `deleteByTag`');
    return this.#write(what, scope, name);
  }

  async #write(
    what: string,
    scope: Target['scope'],
    name: string,
    replacement?: Replacement,
  ): Promise<Confirmations> {
    if (this.#open() === undefined) throw notRunningError(what);
    this.#counts.invalidations++;
    const { confirmed, unconfirmed, found, silent } = (await this.#context.calls.start(
      (feature, env, id) => feature.write(env, id, { cache: this.name, scope, name }, replacement),
    )) as Extract<CallEnded, { type: 'cache-written' }>;
    if (unconfirmed.length > 0) this.#counts.unconfirmed++;
    if (silent.length > 0) {
      const text = `${listedNames(silent)} did not confirm an invalidation`;
      const causes = 'may be paused, cut off or switched off';
      this.#context.warn('unconfirmed', `cache "${this.name}": ${text}, and ${causes}`);
    }
    if (this.#node.isGuest && confirmed.length + silent.length === 0) {
      const advice =
        unconfirmed.length > 0
          ? `repeat the call, because ${listedNames(unconfirmed)} may keep the old value`
          : 'check that the application runs in the same cluster';
      this.#context.warn('alone', `${what}: this guest has reached no member: ${advice}`);
    }
    if (confirmed.length === 0) await this.#node.platform.yieldIfBusy?.();
    return { confirmed, unconfirmed, found };
  }

  #encode(key: string, content: unknown): Value {
    return encode(this.#describe(key), content, (name) => {
      const text = `cache "${this.name}": an instance of ${name} comes back without its class`;
      this.#node.warnOfUse(`${text}: give plain objects, dates or a Uint8Array`);
    });
  }

  /** Says which limit a value exceeds, if any. */
  #excessOf(key: string, value: Value, tags: readonly string[]): string | undefined {
    const entry = new Entry(value, tags, 0, 0);
    const fits = memoryOf(key, entry) <= this.options.bytesMax;
    if (fits && entry.bytes <= VALUE_BYTES_MAX) return undefined;
    const limit = fits ? 'the 1 MiB that members share' : 'bytesMax';
    return `${this.#describe(key)}: its value of ${entry.bytes} bytes exceeds ${limit}`;
  }

  #describe(key: string): string {
    return `cache "${this.name}", key "${key.length > 80 ? `${key.slice(0, 79)}…` : key}"`;
  }
}

function ignoreStop(error: unknown): undefined {
  if (!(error instanceof HearsayError && error.code === 'NOT_RUNNING')) throw error;
}

const NO_OFFSETS: Clocks = { now: 0, wallMs: 0 };
/** A loop of hits lets input through. Asking after each one would read the clock twice. */
const HITS_IN_A_ROW = 64;

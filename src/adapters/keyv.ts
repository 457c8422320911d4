/** A store for Keyv on `cluster.cache`. Keyv, in turn, serves cache-manager and NestJS. */
import { createHash } from 'node:crypto';
import type { Cluster } from '../cluster/cluster.ts';
import { checkOptionNames } from '../core/arguments.ts';
import { ReportLimit, UsageError } from '../core/index.ts';
import { printable } from '../core/printable.ts';
import { TTL_MS_MAX } from '../features/cache/messages.ts';
import type { Cache } from '../features/cache/api/cache.ts';
import { isUsableKey } from '../features/cache/api/options.ts';
import { checkCluster } from './check-cluster.ts';

export interface KeyvStoreOptions {
  /** Name of the cache. Default: `keyv`. */
  readonly name?: string | undefined;
  /** Memory for the entries in this process. Default: 64 MiB. */
  readonly bytesMax?: number | undefined;
}

/**
 * Returns a store for one `Keyv`. It is a cache: it drops entries to make room, after a day, and
 * after faults. So it is no place for logins.
 *
 * @example
 * const keyv = new Keyv({ store: createKeyvStore(cluster) });
 * @throws UsageError BAD_OPTION or NOT_PERMITTED
 */
export function createKeyvStore(cluster: Cluster, options: KeyvStoreOptions = {}): KeyvStore {
  checkCluster('createKeyvStore', cluster);
  checkOptionNames('createKeyvStore', options, ['name', 'bytesMax']);
  const { name = 'keyv', bytesMax } = options;
  return new KeyvStore(cluster.cache(name, { bytesMax }));
}

export class KeyvStore {
  /** Set by Keyv. Each entry has it as a tag, so that `clear` spares other namespaces. */
  namespace: string | undefined = undefined;
  /** Keyv 5 requires this field. */
  readonly opts: Record<string, unknown> = {};
  readonly #cache: Cache;
  readonly #warnings = new ReportLimit();

  constructor(cache: Cache) {
    this.#cache = cache;
  }

  async get<Value>(key: string): Promise<Value | undefined> {
    // Only a caller that takes this store for a Keyv gives options.
    if (arguments.length > 1) this.#warn('bare', 'give cache-manager `new Keyv({ store })`');
    return this.#cache.get(this.#keyOf(key)) as Promise<Value | undefined>;
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined;
  }

  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    const options = { ttlMs: ttlMs ? Math.max(1, ttlMs) : Infinity, tags: [this.#prefix] };
    if (ttlMs !== undefined && ttlMs > TTL_MS_MAX)
      this.#warn('ttl', 'an entry is kept for a day at most: put lasting data into a database');
    await this.#cache.set(this.#keyOf(key), value, options).catch((error: unknown) => {
      if (error instanceof UsageError) this.#warn(error.code, error.message);
      throw error;
    });
    return true;
  }

  async delete(key: string): Promise<boolean> {
    return (await this.#cache.delete(this.#keyOf(key))).found;
  }

  async clear(): Promise<void> {
    await this.#cache.deleteByTag(this.#prefix);
  }

  // Keyv 6 gives its namespace only to a store that has the next three methods.

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.has(key)));
  }

  async setMany(entries: readonly { key: string; value: unknown; ttl?: number }[]): Promise<void> {
    await Promise.all(entries.map(({ key, value, ttl }) => this.set(key, value, ttl)));
  }

  async deleteMany(keys: readonly string[]): Promise<boolean> {
    return (await Promise.all(keys.map((key) => this.delete(key)))).includes(true);
  }

  /** Keyv listens for `error`. This store emits none, because its calls reject. */
  on(): this {
    return this;
  }

  /** An error would not do, because cache-manager hides those of its stores. */
  #warn(cause: string, text: string): void {
    if (this.#warnings.isFirst(cause))
      process.emitWarning(`hearsay/keyv: ${printable(text)}`, 'HearsayWarning');
  }

  get #prefix(): string {
    return `${this.namespace ?? ''}:`;
  }

  /** Keyv allows any key, and those of HTTP caches contain a whole URL. */
  #keyOf(key: string): string {
    const full = this.#prefix + key;
    return isUsableKey(full) ? full : createHash('sha256').update(full, 'utf16le').digest('base64');
  }
}

/** A store for Keyv on `cluster.cache`. Keyv, in turn, serves cache-manager and NestJS. */
import { createHash } from 'node:crypto';
import type { Cluster } from '../cluster/cluster.ts';
import { checkOptionNames } from '../core/arguments.ts';
import { HearsayError, ReportLimit, UsageError } from '../core/index.ts';
import { printable } from '../core/printable.ts';
import { TTL_MS_MAX } from '../features/cache/messages.ts';
import type { Cache } from '../features/cache/api/cache.ts';
import { isUsableKey } from '../features/cache/api/options.ts';
import type { Confirmations } from '../features/cache/env.ts';
import { isGuest } from '../membership/members/guest.ts';
import { checkCluster } from './check-cluster.ts';
import { KeyvNamespaces } from './keyv-namespaces.ts';

/** Options for {@link createKeyvStore}. */
export interface KeyvStoreOptions {
  /** Name of the cache. Default: `keyv`. */
  readonly name?: string | undefined;
  /** Memory limit for this process's entries, in bytes. Default: 64 MiB. */
  readonly bytesMax?: number | undefined;
  /** Change this when the shape of your values changes, as with `cluster.cache`. Default: none. */
  readonly version?: string | number | undefined;
}

/**
 * Creates a store for one `Keyv` instance. It's a cache, so it drops entries to make room, after a
 * day, and after failures. Don't use it for login sessions.
 *
 * @example
 * const keyv = new Keyv({ store: createKeyvStore(cluster) });
 * @throws UsageError BAD_OPTION or NOT_PERMITTED
 */
export function createKeyvStore(cluster: Cluster, options: KeyvStoreOptions = {}): KeyvStore {
  checkCluster('createKeyvStore', cluster);
  checkOptionNames('createKeyvStore', options, ['name', 'bytesMax', 'version']);
  const { name = 'keyv', bytesMax, version } = options;
  return new KeyvStore(cluster, cluster.cache(name, { bytesMax, version }));
}

/** Store for Keyv and cache-manager, created by {@link createKeyvStore}. Keyv calls its methods. */
export class KeyvStore {
  /** Keyv 5 requires this field. */
  readonly opts: Record<string, unknown> = {};
  readonly #cache: Cache;
  readonly #warnings = new ReportLimit();
  readonly #cluster: Cluster;
  readonly #namespaces: KeyvNamespaces;
  #namespace: string | undefined;
  #isCompared = false;
  #hasKeyv = false;

  /** @internal */
  constructor(cluster: Cluster, cache: Cache) {
    this.#cluster = cluster;
    this.#cache = cache;
    this.#namespaces = new KeyvNamespaces(cluster, cache.name);
    this.#namespaces.count('', 1);
  }

  /** Set by Keyv. Each entry is tagged with it, so `clear` leaves other namespaces alone. */
  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    this.#namespaces.count(this.#namespace ?? '', -1);
    this.#namespaces.count(namespace ?? '', 1);
    this.#namespace = namespace;
  }

  /** Resolves to a key's value, whichever process holds it, or to undefined if there is none. */
  async get<Value>(key: string): Promise<Value | undefined> {
    // Only a caller that takes this store for a Keyv gives options.
    if (arguments.length > 1) this.#warn('bare', 'give cache-manager `new Keyv({ store })`');
    return this.#cache.getToFill(this, this.#keyOf(key), [this.#prefix]) as Promise<
      Value | undefined
    >;
  }

  /** Resolves to true if the key has a value. */
  async has(key: string): Promise<boolean> {
    return (await this.#cache.get(this.#keyOf(key))) !== undefined;
  }

  /**
   * Replaces a key's value in all processes. It expires after `ttlMs`, or after a day at most. If a
   * recent `get` on this store missed and the key has been deleted since, the value may predate the
   * delete. In that case, it's discarded, or kept for just one second if the delete came from this
   * store. Each miss affects only one `set`. Rejects with VALUE_UNUSABLE or VALUE_TOO_LARGE.
   */
  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    const keptMs = ttlMs ? Math.min(Math.max(1, ttlMs), TTL_MS_MAX) : TTL_MS_MAX;
    const options = { ttlMs: keptMs, tags: [this.#prefix] };
    if (ttlMs !== undefined && ttlMs > TTL_MS_MAX)
      this.#warn('ttl', 'entries are kept for a day at most: store long-lived data in a database');
    await this.#write(this.#cache.setToFill(this, this.#keyOf(key), value, options));
    return true;
  }

  /** Deletes a key in all processes. Resolves to true if it had a value. */
  async delete(key: string): Promise<boolean> {
    return (await this.#write(this.#cache.deleteAs(this, 'key', this.#keyOf(key)))).found;
  }

  /** Deletes the entries of this namespace in all processes. */
  async clear(): Promise<void> {
    await this.#write(this.#cache.deleteAs(this, 'tag', this.#prefix));
  }

  // Keyv 6 gives its namespace only to a store that has the next three methods.

  /** Calls `has` for each key. */
  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.has(key)));
  }

  /** Calls `set` for each entry, and resolves to one boolean per entry. `ttl` is in ms. */
  async setMany(entries: readonly KeyvEntry[]): Promise<boolean[]> {
    return Promise.all(entries.map(({ key, value, ttl }) => this.set(key, value, ttl)));
  }

  /** Calls `delete` for each key. Resolves to true if any of them had a value. */
  async deleteMany(keys: readonly string[]): Promise<boolean> {
    return (await Promise.all(keys.map((key) => this.delete(key)))).includes(true);
  }

  /**
   * Each Keyv listens for `error` when it takes a store. This store never emits it: its methods
   * reject instead.
   *
   * @throws UsageError BAD_OPTION for a second Keyv, because a store has only one namespace
   */
  on(event?: string): this {
    if (event !== 'error') return this;
    if (this.#hasKeyv) throw new UsageError('BAD_OPTION', SHARED);
    this.#hasKeyv = true;
    return this;
  }

  async #write(call: Promise<Confirmations>): Promise<Confirmations> {
    const result = await call.catch((error: unknown) => {
      if (error instanceof HearsayError)
        this.#warn(error.code, error.code === 'NOT_RUNNING' ? LOST : error.message);
      throw error;
    });
    await this.#compareNamespace(result);
    return result;
  }

  /** Checks the first write of a guest. A member may well have a namespace of its own. */
  async #compareNamespace({ confirmed, found }: Confirmations): Promise<void> {
    if (this.#isCompared || found || confirmed.length === 0) return;
    this.#isCompared = true;
    if (!isGuest(this.#cluster.self)) return;
    const used = await this.#namespaces.insteadOf(this.#namespace ?? '', confirmed);
    if (used.length === 0) return;
    const text = `no member uses ${optionOf(this.#namespace)}, so their entries are not visible`;
    this.#warn(
      'namespace',
      `${text}: create this script's Keyv with ${used.slice(0, 5).map(optionOf).join(' or ')}`,
    );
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

function optionOf(namespace: string | undefined): string {
  return `\`namespace: ${namespace ? JSON.stringify(namespace) : 'undefined'}\``;
}

const LOST =
  'a write or delete was lost because this node is not running, so other processes keep the ' +
  'old value: call leave() only after the last use of the cache';
const SHARED =
  'hearsay/keyv: a store serves only one Keyv: call createKeyvStore for each Keyv, and add ' +
  '`error` listeners to the Keyv instead of the store';

type KeyvEntry = {
  key: string;
  value: unknown;
  ttl?: number;
};

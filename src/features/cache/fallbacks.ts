/**
 * Lets an expired entry stand in while its load fails or is overdue.
 *
 * The owner sends its expired entry to each member that asks for the key. After a failure it adds a
 * back-off, in which that member serves the entry and does not load. The first member that asks
 * after the back-off gets none, and so retries for all.
 */
import { coverageMark } from '../../core/index.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import type { CacheNode, LocalCache } from './local-cache.ts';
import { TTL_MS_MAX, type Stale } from './messages.ts';
import type { Entry } from './store.ts';

/** What a node knows of the attempts to replace an expired entry. */
interface Fallback {
  readonly entry: Entry;
  /** Until then this node serves the entry without asking. Undefined before the first failure. */
  servedUntilMs?: number;
  /** That of the owner, which has seen more loads of the key. */
  patienceMs: number;
  /** At the owner: the last attempt since a failure, and the pause after it. */
  attempt?: { readonly by: Contact; readonly atMs: number; readonly backOffMs: number };
}

export class Fallbacks {
  readonly #node: CacheNode;
  readonly #byEntry = new WeakMap<Entry, Fallback>();

  constructor(node: CacheNode) {
    this.#node = node;
  }

  /** Undefined unless the entry of a key has expired, and passes all other checks. */
  find(cache: LocalCache, key: string, now: number): Fallback | undefined {
    const { staleMs } = cache.limits;
    const entry = staleMs > 0 ? this.#node.valid(cache, key, now, staleMs) : undefined;
    if (entry === undefined || now < entry.expiresMs) return undefined;
    if (!this.#byEntry.has(entry)) this.#byEntry.set(entry, { entry, patienceMs: 0 });
    return this.#byEntry.get(entry);
  }

  /** A load has failed or is overdue. Returns the entry that this node now serves, if any. */
  start(env: CacheEnv, cache: LocalCache, key: string): Entry | undefined {
    const fallback = this.find(cache, key, env.now);
    if (fallback === undefined) return undefined;
    const owner = cache.ring.first(key);
    const isServed = env.now < (fallback.servedUntilMs ?? -Infinity);
    if (owner !== undefined && !isServed) this.send(env, owner, cache, key);
    fallback.servedUntilMs = env.now + BACK_OFF_MS_MIN;
    return fallback.entry;
  }

  /** At the owner: the load of a member has failed or is overdue. */
  noteFailure(by: Contact, cache: LocalCache, key: string, now: number): void {
    const fallback = this.find(cache, key, now);
    if (fallback) fallback.attempt ??= { by, atMs: now, backOffMs: BACK_OFF_MS_MIN };
  }

  /** At the owner: gives the entry to a member that wants to load, and decides whether it may. */
  offer(env: CacheEnv, to: Contact, cache: LocalCache, key: string, hasTurn: boolean): void {
    const fallback = this.find(cache, key, env.now);
    if (fallback?.attempt === undefined) return this.send(env, to, cache, key);
    const { atMs, backOffMs, by } = fallback.attempt;
    // Another member comes first, because the fault may be that of one process.
    const dueMs = hasTurn ? atMs + backOffMs * (by === to ? 2 : 1) : Infinity;
    const leftMs = Math.ceil(dueMs - env.now);
    if (leftMs > 0) return this.send(env, to, cache, key, Math.min(leftMs, SERVED_MS_MAX));
    coverageMark('cache-load-retried');
    fallback.attempt = {
      by: to,
      atMs: env.now,
      backOffMs: Math.min(2 * backOffMs, BACK_OFF_MS_MAX),
    };
    this.send(env, to, cache, key);
  }

  /** Sends the entry of a key, if that has expired. */
  send(env: CacheEnv, to: Contact, cache: LocalCache, key: string, backOffMs = 0): void {
    const entry = this.find(cache, key, env.now)?.entry;
    if (entry !== undefined)
      this.#node.send(env, to, staleOf(cache, key, entry, env.now, backOffMs));
  }

  /** @param entry the copy of the message, if it has passed the checks */
  handleStale(cache: LocalCache, stale: Stale, entry: Entry | undefined, now: number): void {
    const { backOffMs, expiredMs, key, patienceMs } = stale;
    if (entry !== undefined) {
      entry.expiresMs -= expiredMs;
      const own = this.#node.valid(cache, key, now, cache.limits.staleMs);
      if (own === undefined || entry.expiresMs > own.expiresMs) {
        cache.store.set(key, entry, now - cache.limits.staleMs);
        this.#byEntry.set(entry, { patienceMs, ...(own && this.#byEntry.get(own)), entry });
      }
    }
    const fallback = this.find(cache, key, now);
    if (fallback === undefined) return;
    fallback.patienceMs = patienceMs;
    if (backOffMs > 0) fallback.servedUntilMs = now + backOffMs;
  }
}

export function staleOf(
  cache: LocalCache,
  key: string,
  entry: Entry,
  now: number,
  backOffMs = 0,
): Stale {
  // The receiver may have forgotten an invalidation that hits an older entry.
  const copy = now - entry.beganMs < TTL_MS_MAX ? entry.copy(now) : undefined;
  const expiredMs = Math.ceil(now - entry.expiresMs);
  const { name, patienceMs } = cache;
  return { kind: 'stale', cache: name, key, copy, expiredMs, patienceMs, backOffMs };
}

/** A single failure keeps a value stale only for a moment. */
const BACK_OFF_MS_MIN = 250;
/** Bounds the time for which a source that has recovered goes unnoticed. */
const BACK_OFF_MS_MAX = 4000;
/** Members ask this often, so that they soon get the value of a retry. */
const SERVED_MS_MAX = 1000;

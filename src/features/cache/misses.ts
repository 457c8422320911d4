/**
 * Finds the values that this node lacks. Calls for the same key share one miss.
 *
 * | phase       | the miss waits for                              | without a value, it goes on |
 * | ----------- | ----------------------------------------------- | --------------------------- |
 * | `asking`    | the owner: a copy, or the turn to load          | `searching` or `loading`    |
 * | `searching` | other members, which may have owned the key     | `loading`                   |
 * | `loading`   | the loader of its first call                    | with the remaining calls    |
 * | `outdated`  | the same, but only its own calls get that value | with the remaining calls    |
 */
import { coverageMark } from '../../core/index.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import type { Fallbacks } from './fallbacks.ts';
import type { History } from './history.ts';
import { fullKey, type CacheNode, type LocalCache } from './local-cache.ts';
import type { Done, Target, Value } from './messages.ts';
import { Entry, isHit } from './store.ts';

/** A call of `getOrLoad` or `get`. */
export interface Read {
  readonly id: number;
  readonly cache: LocalCache;
  readonly key: string;
  readonly tags: readonly string[];
  /** Longest time of its load, and of its wait for that of another member. 0: it cannot load. */
  readonly loadMs: number;
  /** True if it has waited for a load that failed. */
  readonly isRepeated?: boolean;
  /** Once it has aborted, the call starts no load. */
  readonly signal?: { readonly aborted: boolean; readonly reason?: unknown } | undefined;
}

interface Miss {
  /** The first call, which names the miss. */
  readonly read: Read;
  readonly followers: { readonly read: Read; readonly sinceMs: number }[];
  phase: 'asking' | 'searching' | 'loading' | 'outdated';
  readonly startMs: number;
  /** Start of its phase. */
  sinceMs: number;
  /** Number of invalidations that had arrived when its load began. */
  invalidations: number;
  /** Members whose answer is due. */
  awaited: readonly Contact[];
  /** Owners that must hear the result. */
  owners: readonly Contact[];
  attempts: number;
}

export class Misses {
  readonly #node: CacheNode;
  readonly #fallbacks: Fallbacks;
  readonly #history: History;
  readonly #byId = new Map<number, Miss>();
  /** Misses that further calls may join, by full key. */
  readonly #joinable = new Map<string, Miss>();

  constructor(node: CacheNode, fallbacks: Fallbacks, history: History) {
    this.#node = node;
    this.#fallbacks = fallbacks;
    this.#history = history;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** The members whose answers are due. */
  get awaited(): Contact[] {
    return [...this.#byId.values()].flatMap(({ awaited }) => awaited);
  }

  /** Returns the call to which an answer belongs, if that is due from this member. */
  awaiting(from: Contact, id: number): Read | undefined {
    const miss = this.#byId.get(id);
    const senders = miss?.phase === 'loading' ? miss.owners : miss?.awaited;
    return senders?.includes(from) === true ? miss!.read : undefined;
  }

  /** @param sinceMs start of the call, if it has waited for another one */
  start(env: CacheEnv, read: Read, sinceMs = env.now): void {
    const { id, cache, key, loadMs, signal } = read;
    if (signal?.aborted) return env.emit({ type: 'cache-load-failed', id, error: signal.reason });
    const entry = this.#node.valid(cache, key, env.now);
    if (entry !== undefined) return serve(env, id, entry);
    const miss: Miss = {
      read,
      followers: [],
      phase: 'asking',
      startMs: env.now,
      sinceMs: env.now,
      invalidations: 0,
      awaited: [],
      owners: [],
      attempts: 0,
    };
    // A `get` joins no other, because that may have missed a value that was set since.
    if (loadMs > 0) {
      const name = fullKey(cache, key);
      const running = this.#joinable.get(name);
      const stale = this.#fallbacks.find(cache, key, env.now);
      if (stale?.servedUntilMs !== undefined && (env.now < stale.servedUntilMs || running))
        return serveStale(env, id, stale.entry);
      if (running !== undefined) {
        running.followers.push({ read, sinceMs });
        return;
      }
      this.#joinable.set(name, miss);
    }
    this.#byId.set(id, miss);
    this.#askOwner(env, miss);
  }

  handleAnswer(
    env: CacheEnv,
    from: Contact,
    id: number,
    answer: Entry | 'none' | 'outdated',
  ): void {
    const miss = this.#byId.get(id)!;
    if (miss.phase === 'loading' && !(answer instanceof Entry)) return;
    miss.awaited = miss.awaited.filter((other) => other !== from);
    if (answer !== 'none') miss.owners = miss.owners.filter((other) => other !== from);
    if (answer instanceof Entry) {
      // If another member was faster, only the call that runs the loader goes on waiting for that.
      if (miss.phase !== 'loading') serve(env, id, answer);
      this.#finish(env, miss, answer);
    } else if (miss.phase === 'asking') {
      if (answer === 'none') this.#search(env, miss, from);
      else this.#askOwner(env, miss);
    } else if (miss.awaited.length === 0) {
      this.#load(env, miss);
    }
  }

  /** The owner has decided that this node serves the expired entry for now. */
  handleBackOff(env: CacheEnv, cache: LocalCache, key: string): void {
    const miss = this.#joinable.get(fullKey(cache, key));
    const entry = this.#fallbacks.find(cache, key, env.now)?.entry;
    if (miss !== undefined && entry !== undefined) this.#fallBack(env, miss, entry);
  }

  /** @param finalTags all tags of the value, if the loader has added some */
  finishLoad(
    env: CacheEnv,
    id: number,
    value: Value,
    ttlMs: number,
    finalTags?: readonly string[],
  ): void {
    const miss = this.#byId.get(id);
    if (miss === undefined) return;
    const { cache, key, tags } = miss.read;
    cache.noteLoad(env.now - miss.sinceMs);
    const isHitLate =
      finalTags !== undefined &&
      this.#history.hasSince(
        miss.invalidations,
        (one) => one.cache === cache.name && one.scope === 'tag' && isHit(one, key, finalTags),
      );
    if (isHitLate) this.#outdate(env, miss);
    // Calls may have joined after an invalidation that did not stop them.
    const sharedUntilMs = isHitLate || miss.sinceMs < cache.trustedFromMs ? miss.sinceMs : Infinity;
    this.#finish(
      env,
      miss,
      new Entry(value, finalTags ?? tags, miss.sinceMs, env.now + ttlMs),
      sharedUntilMs,
    );
  }

  /** Ends a load whose value is too large to copy. Each waiting call runs its own loader. */
  finishOversized(env: CacheEnv, id: number): void {
    const miss = this.#byId.get(id);
    if (miss === undefined) return;
    const { cache, key } = miss.read;
    this.#byId.delete(id);
    if (miss.phase !== 'outdated')
      cache.store.remove({ cache: cache.name, scope: 'key', name: key }, env.now);
    this.#release(env, miss, undefined, 'unshared');
    for (const { read } of miss.followers)
      env.emit({ type: 'cache-load-due', id: read.id, overdueMs: undefined });
  }

  /** Lets the next call load, because the first one has given up. */
  cancelLoad(env: CacheEnv, id: number): void {
    const miss = this.#byId.get(id);
    if (miss === undefined) return;
    this.#byId.delete(id);
    this.#release(env, miss, undefined);
    for (const { read, sinceMs } of miss.followers) this.start(env, read, sinceMs);
  }

  /** Ends a call whose own load has failed or is overdue, with an entry if there is one. */
  readStale(env: CacheEnv, id: number, cache: LocalCache, key: string): void {
    const stale = this.#fallbacks.start(env, cache, key);
    if (stale !== undefined) serveStale(env, id, stale);
    else env.emit({ type: 'cache-read', id, value: this.#node.valid(cache, key, env.now)?.value });
  }

  /**
   * Lets the next call load, because the error may be that of one caller only. A call takes the
   * second error as its own, so that a failing database does not get one attempt for each.
   *
   * @param isFinal true if all calls get this error
   */
  failLoad(env: CacheEnv, id: number, error: unknown, isFinal: boolean): void {
    const miss = this.#byId.get(id);
    if (miss === undefined) return;
    this.#byId.delete(id);
    const stale = this.#fallbacks.start(env, miss.read.cache, miss.read.key);
    this.#release(env, miss, undefined, 'failed');
    for (const { read } of miss.followers) {
      if (stale !== undefined) serveStale(env, read.id, stale);
      else if (isFinal || read.isRepeated)
        env.emit({ type: 'cache-load-failed', id: read.id, error });
      else this.start(env, { ...read, isRepeated: true });
    }
  }

  /** Keeps the running loads that an invalidation hits from being stored or passed on. */
  outdate(env: CacheEnv, cache: LocalCache, target: Target): void {
    const candidates =
      target.scope === 'key'
        ? [this.#joinable.get(fullKey(cache, target.name))]
        : [...this.#joinable.values()];
    const outdated = candidates.filter(
      (miss): miss is Miss =>
        miss?.phase === 'loading' &&
        miss.read.cache === cache &&
        isHit(target, miss.read.key, miss.read.tags),
    );
    for (const miss of outdated) this.#outdate(env, miss);
  }

  age(ms: number): void {
    for (const miss of this.#byId.values()) miss.sinceMs -= ms;
  }

  /** Stops waiting for members that are silent or late, and tells new owners of running loads. */
  check(env: CacheEnv): void {
    for (const miss of this.#byId.values()) {
      const { awaited, phase, read, sinceMs } = miss;
      if (phase === 'outdated') continue;
      if (phase === 'loading') {
        const owner = this.#ownerOf(read);
        if (!miss.owners.includes(owner)) this.#register(env, miss, owner);
      } else if (env.now - sinceMs > ((phase === 'asking' && read.loadMs) || LOST_REPLY_MS)) {
        this.#load(env, miss);
      } else if (awaited.every(({ state }) => state !== 'responsive')) {
        coverageMark('cache-owner-silent');
        if (phase === 'asking') this.#askOwner(env, miss);
        else this.#load(env, miss);
      }
    }
  }

  /** Gives the expired entry to the calls that wait for an overdue load. */
  serveOverdue(env: CacheEnv): void {
    for (const miss of this.#joinable.values()) {
      const isAwaited = miss.phase !== 'loading' || miss.followers.length > 0;
      if (isAwaited && this.#overdueMs(miss, env.now) === 0)
        this.#fallBack(env, miss, this.#fallbacks.start(env, miss.read.cache, miss.read.key)!);
    }
  }

  /** Time until an expired entry stands in. Undefined if there is none. */
  #overdueMs({ read: { cache, key }, startMs }: Miss, now: number): number | undefined {
    const stale = this.#fallbacks.find(cache, key, now);
    return stale && Math.max(0, startMs + Math.max(stale.patienceMs, cache.patienceMs) - now);
  }

  #fallBack(env: CacheEnv, miss: Miss, stale: Entry): void {
    for (const { read } of miss.followers.splice(0)) serveStale(env, read.id, stale);
    if (miss.phase === 'loading') return;
    serveStale(env, miss.read.id, stale);
    this.cancelLoad(env, miss.read.id);
  }

  #outdate(env: CacheEnv, miss: Miss): void {
    coverageMark('cache-load-outdated');
    miss.phase = 'outdated';
    this.#release(env, miss, undefined);
  }

  #askOwner(env: CacheEnv, miss: Miss): void {
    const owner = this.#ownerOf(miss.read);
    if (++miss.attempts > ATTEMPTS_MAX || miss.owners.includes(owner)) return this.#load(env, miss);
    miss.awaited = [owner];
    this.#register(env, miss, owner);
  }

  #register(env: CacheEnv, miss: Miss, owner: Contact): void {
    const { id, cache, key, loadMs } = miss.read;
    miss.owners = [...miss.owners, owner];
    this.#node.send(env, owner, { kind: 'ask', id, cache: cache.name, key, loadMs });
  }

  #search(env: CacheEnv, miss: Miss, owner: Contact): void {
    const { id, cache, key, loadMs } = miss.read;
    // Without a loader, nothing else can bring the value back.
    if (loadMs > 0 && !cache.hasMovedEntries(env.now)) return this.#load(env, miss);
    const others = cache.ring.ranked(key).filter((one) => one !== owner && one !== this.#node.self);
    if (others.length === 0) return this.#load(env, miss);
    miss.phase = 'searching';
    miss.sinceMs = env.now;
    miss.awaited = others.slice(0, SEARCHED_MAX);
    for (const other of miss.awaited)
      this.#node.send(env, other, { kind: 'ask', id, cache: cache.name, key, loadMs: 0 });
  }

  #load(env: CacheEnv, miss: Miss): void {
    const { id, loadMs } = miss.read;
    miss.phase = 'loading';
    miss.sinceMs = env.now;
    miss.invalidations = this.#history.count;
    miss.awaited = [];
    if (loadMs > 0)
      return env.emit({ type: 'cache-load-due', id, overdueMs: this.#overdueMs(miss, env.now) });
    this.#byId.delete(id);
    env.emit({ type: 'cache-read', id, value: undefined });
  }

  /** @param sharedUntilMs calls that have started since then do not get the value */
  #finish(env: CacheEnv, miss: Miss, entry: Entry, sharedUntilMs = Infinity): void {
    const { cache, key } = miss.read;
    this.#byId.delete(miss.read.id);
    if (miss.phase !== 'outdated') cache.store.set(key, entry, env.now);
    this.#release(env, miss, entry);
    for (const { read, sinceMs } of miss.followers) {
      // A copy can expire on its way, before a call joins the wait for it.
      if (Math.floor(sinceMs) > entry.expiresMs || sinceMs >= sharedUntilMs)
        this.start(env, read, sinceMs);
      else serve(env, read.id, entry);
    }
  }

  /** From now on nobody else waits for this miss. */
  #release(env: CacheEnv, miss: Miss, entry: Entry | undefined, end: Done['kind'] = 'done'): void {
    const { owners, read } = miss;
    const { id, cache, key } = read;
    const name = fullKey(cache, key);
    if (this.#joinable.get(name) === miss) this.#joinable.delete(name);
    miss.owners = [];
    for (const owner of owners) {
      const copy = entry?.copy(env.now);
      const kind = entry !== undefined && copy === undefined ? 'unshared' : end;
      this.#node.send(env, owner, { kind, id, cache: cache.name, key, copy });
    }
  }

  #ownerOf({ cache, key }: Read): Contact {
    return cache.ring.first(key) ?? this.#node.self;
  }
}

function serve(env: CacheEnv, id: number, { tags, value }: Entry): void {
  env.emit({ type: 'cache-read', id, value, tags });
}

function serveStale(env: CacheEnv, id: number, { value }: Entry): void {
  coverageMark('cache-stale-served');
  env.emit({ type: 'cache-read', id, value, isStale: true });
}

/** Ends the wait for a reply that was lost, although its member answers other messages. */
export const LOST_REPLY_MS = 5000;
/** An owner that lags behind an invalidation usually has it one round trip later. */
const ATTEMPTS_MAX = 4;
/** The former owner of a key is among the next ones, unless many members have joined at once. */
const SEARCHED_MAX = 8;

/** Numbers, sends and applies invalidations, and refuses the copies that they have overtaken. */
import { coverageMark } from '../../core/index.ts';
import { ANSWER_MS } from '../channel/way.ts';
import { isPattern, matchesAny } from '../kit/redis-habits.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import type { History } from './history.ts';
import type { CacheNode, LocalCache } from './local-cache.ts';
import { TTL_MS_MAX, type Copy, type Invalidate, type Target, type Value } from './messages.ts';
import type { Misses } from './misses.ts';
import { Entry, isHit } from './store.ts';
import type { Turns } from './turns.ts';
import type { Pending, Present } from './writes.ts';

/** The value of a `set`. */
export interface Replacement {
  readonly value: Value;
  readonly tags: readonly string[];
  readonly ttlMs: number;
}

export interface LocalTarget extends Target {
  /** The Keyv store that makes the call, see `fills.ts`. */
  readonly store?: object | undefined;
}

type Node = CacheNode & Present & { readonly misses: Misses };

export class Invalidations {
  readonly #node: Node;
  readonly #caches: ReadonlyMap<string, LocalCache>;
  readonly #history: History;
  readonly #turns: Turns;
  /** The last invalidation of this node. */
  #own = { origin: 0, seq: 0, atMs: -Infinity };

  constructor(node: Node, caches: ReadonlyMap<string, LocalCache>, history: History, turns: Turns) {
    this.#node = node;
    this.#caches = caches;
    this.#history = history;
    this.#turns = turns;
  }

  send(
    env: CacheEnv,
    id: number,
    target: LocalTarget,
    replacement: Replacement | undefined,
  ): Pending {
    const { now, random } = env;
    // Other members forget an origin that rests, and would take its next number for a gap.
    if (
      now - this.#own.atMs > TTL_MS_MAX ||
      this.#history.seqOf(this.#own.origin) !== this.#own.seq
    )
      this.#own = { origin: random.u32() * 2 ** 16 + random.below(2 ** 16), seq: 0, atMs: now };
    const { origin } = this.#own;
    const seq = ++this.#own.seq;
    this.#own.atMs = now;
    const { scope, name, store } = target;
    const cache = this.#caches.get(target.cache)!;
    const ttlMsMax = replacement && store ? cache.fills.end(store, name, now) : Infinity;
    const ttlMs = Math.min(replacement?.ttlMs ?? 0, ttlMsMax);
    const entry =
      replacement && ttlMs > 0
        ? new Entry(replacement.value, replacement.tags, now, now + ttlMs)
        : undefined;
    const isSet = replacement && true;
    const owner = entry && cache.ring.first(name);
    const { contacts, missing, self } = this.#node;
    const bodyFor = (to: Contact): Invalidate => {
      const copy = to === owner ? entry?.copy(now) : undefined;
      return { kind: 'invalidate', origin, seq, cache: cache.name, scope, name, copy, isSet };
    };
    const own = bodyFor(self);
    const found = this.apply(env, self, own, now, store);
    const matched = !found && this.matches(own);
    if (entry !== undefined) cache.store.set(name, entry, now);
    for (const contact of contacts) this.#node.send(env, contact, bodyFor(contact));
    return { id, cache: cache.name, origin, seq, contacts, missing, sentMs: now, found, matched };
  }

  /** Returns true if an entry was removed. */
  apply(env: CacheEnv, from: Contact, write: Invalidate, sentMs: number, store?: object): boolean {
    const { origin, seq, scope, name, copy, isSet } = write;
    if (seq > this.#history.seqOf(origin) + 1) this.dropAll(env);
    const cache = this.#caches.get(write.cache);
    const found = cache !== undefined && this.#invalidate(env, cache, write, isSet, store);
    const isOwnedSet = copy !== undefined;
    this.#history.add({ origin, seq, cache: write.cache, scope, name, isOwnedSet }, env.now);
    if (cache === undefined || copy === undefined) return found;
    // Of simultaneous calls of `set`, the last to arrive wins, while its caller surely still waits.
    const entry = this.accept(from, cache, name, copy, sentMs, env.now - sentMs < ANSWER_MS / 2);
    if (entry === undefined) return found;
    cache.store.set(name, entry, env.now);
    this.#turns.handleValue(env, cache, name, entry);
    return found;
  }

  /** True if a delete names a pattern that matches an entry on this node. */
  matches({ cache, isSet, name, scope }: Invalidate): boolean {
    if (isSet || scope === 'all' || !isPattern(name)) return false;
    return matchesAny(name, this.#caches.get(cache)?.store.names(scope) ?? []);
  }

  #invalidate(
    env: CacheEnv,
    cache: LocalCache,
    target: Target,
    isSet = false,
    store?: object,
  ): boolean {
    if (!isSet) cache.fills.outdate(target, env.now, store);
    const found = cache.store.remove(target, env.now);
    this.#node.misses.outdate(env, cache, target);
    return found;
  }

  /** Returns a copy as an entry, unless its age is unknown or its sender lacked an invalidation. */
  accept(
    from: Contact,
    cache: LocalCache,
    key: string,
    copy: Copy,
    sentMs: number,
    replacesSets = false,
  ): Entry | undefined {
    if (from === this.#node.self) return Entry.of(copy, sentMs);
    if (from.roundTripMs === Infinity || sentMs === -Infinity) return undefined;
    const entry = Entry.of(copy, sentMs - Math.floor(from.roundTripMs));
    const isOutdated = this.#history.outdates(
      from.vector,
      entry.beganMs,
      (one) =>
        one.cache === cache.name &&
        isHit(one, key, entry.tags) &&
        !(replacesSets && one.isOwnedSet),
    );
    return isOutdated ? undefined : entry;
  }

  dropAll(env: CacheEnv): void {
    for (const cache of this.#caches.values()) {
      if (!this.#invalidate(env, cache, { cache: cache.name, scope: 'all', name: '' })) continue;
      coverageMark('cache-dropped');
      cache.resets++;
    }
  }
}

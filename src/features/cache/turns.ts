/**
 * The work of an owner: it lets the first member that misses a key load it, and the others wait.
 * Two owners of one key cause a second load, but never a wrong value. So this needs no lock.
 *
 * | the load                           | who loads then                 |
 * | ---------------------------------- | ------------------------------ |
 * | is outdated, or its member silent  | the next member                |
 * | is overdue                         | a second member, but no third  |
 * | fails, or its value is too large   | all members that wait          |
 */
import { coverageMark } from '../../core/index.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import type { Fallbacks } from './fallbacks.ts';
import { fullKey, type CacheNode, type LocalCache } from './local-cache.ts';
import type { Ask, Copy, Done } from './messages.ts';
import type { Entry } from './store.ts';

interface Asker {
  readonly from: Contact;
  readonly id: number;
  readonly loadMs: number;
}

/** The members that miss one key. */
interface Queue {
  readonly cache: LocalCache;
  readonly key: string;
  loading: (Asker & { readonly sinceMs: number })[];
  waiting: Asker[];
}

export class Turns {
  /** Number of askers of all keys. */
  size = 0;
  /** Askers for which there was no room. They load by themselves. */
  rejected = 0;
  readonly #node: CacheNode;
  readonly #fallbacks: Fallbacks;
  /** By full key. */
  readonly #queues = new Map<string, Queue>();

  constructor(node: CacheNode, fallbacks: Fallbacks) {
    this.#node = node;
    this.#fallbacks = fallbacks;
  }

  /** The members whose turn it is to load. */
  get loaders(): Contact[] {
    return [...this.#queues.values()].flatMap(({ loading }) => loading.map(({ from }) => from));
  }

  handleAsk(env: CacheEnv, from: Contact, cache: LocalCache | undefined, ask: Ask): void {
    const { id, key, loadMs } = ask;
    const asker = { from, id, loadMs };
    const entry = cache && this.#node.valid(cache, key, env.now);
    if (entry !== undefined || cache === undefined)
      return this.#answer(env, asker, entry?.copy(env.now));
    if (loadMs === 0 || this.size === ASKERS_MAX) {
      if (loadMs > 0) this.rejected++;
      this.#fallbacks.send(env, from, cache, key);
      return this.#answer(env, asker, undefined);
    }
    const name = fullKey(cache, key);
    const queue = this.#queues.get(name) ?? { cache, key, loading: [], waiting: [] };
    this.#queues.set(name, queue);
    this.size++;
    queue.waiting.push(asker);
    this.#fallbacks.offer(env, from, cache, key, queue.loading.length < LOADS_MAX);
    this.#advance(env, queue);
    if (queue.waiting.at(-1) === asker) this.#node.send(env, from, { kind: 'ack', foundSeq: 0 });
  }

  /**
   * Gives the value of a key to all that wait for it or still load it.
   *
   * @param source the asker that has sent the value, unless it comes from a `set`
   */
  handleValue(
    env: CacheEnv,
    cache: LocalCache,
    key: string,
    entry: Entry,
    source?: Omit<Asker, 'loadMs'>,
  ): void {
    const queue = this.#queues.get(fullKey(cache, key));
    if (queue === undefined) return;
    const isSource = ({ from, id }: Asker): boolean => from === source?.from && id === source.id;
    const loader = queue.loading.find(isSource);
    // `Misses` has noted a load of this node.
    if (loader !== undefined && loader.from !== this.#node.self)
      cache.noteLoad(env.now - loader.sinceMs);
    const askers = [...queue.loading, ...queue.waiting];
    this.#remove(queue, () => true);
    for (const asker of askers) if (!isSource(asker)) this.#answer(env, asker, entry.copy(env.now));
  }

  /** An asker has ended without a usable value. */
  handleRetreat(env: CacheEnv, from: Contact, cache: LocalCache, { id, key, kind }: Done): void {
    if (kind === 'failed') this.#fallbacks.noteFailure(from, cache, key, env.now);
    const queue = this.#queues.get(fullKey(cache, key));
    if (queue === undefined) return;
    this.#remove(queue, (one) => one.from === from && one.id === id);
    if (queue.waiting.length > 0) coverageMark('cache-turn-passed');
    if (kind === 'done') return this.#advance(env, queue);
    for (const asker of this.#grant(queue, queue.waiting.length, env.now)) {
      this.#fallbacks.offer(env, asker.from, cache, key, true);
      this.#answer(env, asker, undefined);
    }
  }

  /** Ends the turns of those that are silent or late. */
  check(env: CacheEnv): void {
    for (const queue of this.#queues.values()) {
      const ended = new Set<Asker>(
        queue.loading.filter(
          ({ from, loadMs, sinceMs }) => from.state !== 'responsive' || env.now > sinceMs + loadMs,
        ),
      );
      if (ended.size > 0) this.#remove(queue, (one) => ended.has(one));
      this.#advance(env, queue);
    }
  }

  /** Lets the next member load if nobody does, or if the only load is overdue. */
  #advance(env: CacheEnv, queue: Queue): void {
    const { cache, key, loading } = queue;
    const [first] = loading;
    if (first !== undefined) {
      if (env.now - first.sinceMs < cache.patienceMs) return;
      coverageMark('cache-load-overdue');
      this.#fallbacks.noteFailure(first.from, cache, key, env.now);
      if (loading.length >= LOADS_MAX) return;
    }
    for (const asker of this.#grant(queue, 1, env.now)) this.#answer(env, asker, undefined);
  }

  #grant({ loading, waiting }: Queue, count: number, sinceMs: number): Asker[] {
    const askers = waiting.splice(0, count);
    for (const { from, id, loadMs } of askers) loading.push({ from, id, loadMs, sinceMs });
    return askers;
  }

  #remove(queue: Queue, isMeant: (asker: Asker) => boolean): void {
    const before = queue.loading.length + queue.waiting.length;
    queue.loading = queue.loading.filter((one) => !isMeant(one));
    queue.waiting = queue.waiting.filter((one) => !isMeant(one));
    const after = queue.loading.length + queue.waiting.length;
    this.size -= before - after;
    if (after === 0) this.#queues.delete(fullKey(queue.cache, queue.key));
  }

  #answer(env: CacheEnv, { from, id }: Asker, copy: Copy | undefined): void {
    this.#node.send(env, from, { kind: 'answer', id, copy });
  }
}

/** Far more loads than a database runs at once. */
export const ASKERS_MAX = 65_536;
/** If a second load is overdue too, the source is slow, and further loads only add to that. */
const LOADS_MAX = 2;

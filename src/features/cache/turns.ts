/**
 * The work of an owner: it lets the first member that misses a key load it, and the others wait.
 * Two owners of one key cause a second load, but never a wrong value. So this needs no lock.
 */
import { coverageMark } from '../../core/index.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { fullKey, type CacheNode, type LocalCache } from './local-cache.ts';
import type { Ask, Copy, Done } from './messages.ts';
import type { Entry } from './store.ts';

interface Asker {
  readonly from: Contact;
  readonly id: number;
  readonly loadMs: number;
  /** End of its turn. */
  untilMs: number;
}

export class Turns {
  /** Number of askers of all keys. */
  size = 0;
  /** Askers for which there was no room. They load by themselves. */
  rejected = 0;
  readonly #node: CacheNode;
  /** By full key. The first asker loads. */
  readonly #queues = new Map<string, Asker[]>();

  constructor(node: CacheNode) {
    this.#node = node;
  }

  handleAsk(env: CacheEnv, from: Contact, cache: LocalCache | undefined, ask: Ask): void {
    const { id, key, loadMs } = ask;
    const asker = { from, id, loadMs, untilMs: env.now + loadMs };
    const copy = cache && this.#node.valid(cache, key, env.now)?.copy(env.now);
    if (copy !== undefined || loadMs === 0 || cache === undefined)
      return this.#answer(env, asker, copy);
    if (this.size === ASKERS_MAX) {
      this.rejected++;
      return this.#answer(env, asker, undefined);
    }
    const name = fullKey(cache, key);
    const queue = this.#queues.get(name) ?? [];
    this.#queues.set(name, queue);
    this.size++;
    if (queue.push(asker) === 1) this.#answer(env, asker, undefined);
    else this.#node.send(env, from, { kind: 'ack', foundSeq: 0 });
  }

  /** Gives the value of a key to all that wait for it. */
  handleValue(env: CacheEnv, cache: LocalCache, key: string, entry: Entry): void {
    const name = fullKey(cache, key);
    const queue = this.#queues.get(name);
    if (queue === undefined) return;
    this.#queues.delete(name);
    this.size -= queue.length;
    for (const asker of queue.slice(1)) this.#answer(env, asker, entry.copy(env.now));
  }

  /** An asker has ended without a usable value. */
  handleRetreat(env: CacheEnv, from: Contact, cache: LocalCache, { id, key }: Done): void {
    const name = fullKey(cache, key);
    const index = this.#queues.get(name)?.findIndex((one) => one.from === from && one.id === id);
    if (index !== undefined && index >= 0) this.#remove(env, name, index);
  }

  /** Ends the turns of those that are silent or late. */
  check(env: CacheEnv): void {
    for (const [name, [first]] of this.#queues) {
      if (first!.from.state !== 'responsive' || env.now > first!.untilMs)
        this.#remove(env, name, 0);
    }
  }

  #remove(env: CacheEnv, name: string, index: number): void {
    const queue = this.#queues.get(name)!;
    queue.splice(index, 1);
    this.size--;
    const [next] = queue;
    if (next === undefined) return void this.#queues.delete(name);
    if (index > 0) return;
    coverageMark('cache-turn-passed');
    next.untilMs = env.now + next.loadMs;
    this.#answer(env, next, undefined);
  }

  #answer(env: CacheEnv, { from, id }: Asker, copy: Copy | undefined): void {
    this.#node.send(env, from, { kind: 'answer', id, copy });
  }
}

/** Far more loads than a database runs at once. */
export const ASKERS_MAX = 65_536;

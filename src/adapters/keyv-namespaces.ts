/** Tells a script which namespaces of Keyv the application uses. */
import type { Cluster } from '../cluster/cluster.ts';
import { HearsayError } from '../core/index.ts';

/** The stores of one cache on one node. The empty text stands for no namespace. */
export class KeyvNamespaces {
  readonly #cluster: Cluster;
  readonly #cache: string;
  /** Number of stores with each namespace. */
  readonly #counts: Map<string, number>;

  constructor(cluster: Cluster, cache: string) {
    const caches = cachesByNode.get(cluster) ?? new Map<string, Map<string, number>>();
    this.#cluster = cluster;
    this.#cache = cache;
    this.#counts = caches.get(cache) ?? new Map();
    cachesByNode.set(cluster, caches.set(cache, this.#counts));
    try {
      cluster.answer<string>(QUERY, ({ payload }) => [...(caches.get(payload!)?.keys() ?? [])]);
    } catch (error) {
      // Another store answers already, or the role of this node forbids it.
      if (!(error instanceof HearsayError)) throw error;
    }
  }

  count(namespace: string, change: 1 | -1): void {
    const count = (this.#counts.get(namespace) ?? 0) + change;
    if (count === 0) this.#counts.delete(namespace);
    else this.#counts.set(namespace, count);
  }

  /** Returns the namespaces of these members, or none if one has `own` or does not answer. */
  async insteadOf(own: string, names: readonly string[]): Promise<string[]> {
    const lists: unknown[][] = [];
    try {
      const answers = this.#cluster.query(QUERY, this.#cache, { names, timeoutMs: TIMEOUT_MS });
      for await (const { value } of answers) if (Array.isArray(value)) lists.push(value);
    } catch (error) {
      // The write has succeeded, so a role that may not ask only misses the warning.
      if (!(error instanceof HearsayError)) throw error;
    }
    const used = new Set(lists.flat().filter((each) => typeof each === 'string'));
    return lists.length < names.length || used.has(own) ? [] : [...used];
  }
}

const cachesByNode = new WeakMap<Cluster, Map<string, Map<string, number>>>();
const QUERY = 'hearsay/keyv';
/** Short, because a script waits for it, and the members have just confirmed a write. */
const TIMEOUT_MS = 1000;

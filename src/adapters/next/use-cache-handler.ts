/** Handler for `cacheHandlers`: results of `'use cache'`. */
import { buffer } from 'node:stream/consumers';
import { sizedCache } from './sized-cache.ts';
import type { SharedTags } from './shared-tags.ts';

type UseCacheEntry = {
  readonly value: ReadableStream<Uint8Array>;
  readonly tags: string[];
  /** When the computation started, in ms. The other times are durations in seconds. */
  readonly timestamp: number;
  readonly stale: number;
  readonly revalidate: number;
  readonly expire: number;
};

/** Handler for the results of `'use cache'`. Next.js calls its methods. */
export interface UseCacheHandler {
  /**
   * Resolves to the locally cached entry, or to undefined if it's missing or one of its tags has
   * expired.
   */
  get(key: string, softTags: readonly string[]): Promise<UseCacheEntry | undefined>;
  /** Stores an entry in this process. If `entry` rejects, the previous one is kept. */
  set(key: string, entry: Promise<UseCacheEntry>): Promise<void>;
  /** Waits for the handler to start. After that, tag changes arrive automatically. */
  refreshTags(): Promise<void>;
  /** Resolves to `Infinity`, which tells Next.js to leave tag checks to `get`. */
  getExpiration(): Promise<number>;
  /** Invalidates the entries with these tags in all processes. `expire` is in seconds. */
  updateTags(
    tags: readonly string[],
    durations?: { readonly expire?: number | undefined },
  ): Promise<void>;
}

export function createUseCacheHandler(
  tags: SharedTags,
  ready: Promise<void>,
  bytesMax: number,
): UseCacheHandler {
  const entries = sizedCache<Omit<UseCacheEntry, 'value'> & { value: Uint8Array }>(bytesMax);
  const writes = new Map<string, Promise<void>>();

  async function store(key: string, pending: Promise<UseCacheEntry>): Promise<void> {
    try {
      const entry = await pending;
      const value = await buffer(entry.value);
      tags.handleComputed(entry.tags, entry.timestamp);
      entries.set(key, { ...entry, value });
    } catch {
      // Next.js reports the failed computation. The previous entry stays.
    }
  }

  return {
    async get(key, softTags) {
      await writes.get(key);
      const entry = entries.get(key);
      if (entry === undefined) return undefined;
      const freshness = tags.freshness([...entry.tags, ...softTags], entry.timestamp);
      if (freshness === 'expired') return undefined;
      const value = new ReadableStream<Uint8Array>({
        start(controller) {
          controller.enqueue(new Uint8Array(entry.value));
          controller.close();
        },
      });
      return { ...entry, value, revalidate: freshness === 'stale' ? -1 : entry.revalidate };
    },
    async set(key, pending) {
      const write = store(key, pending);
      writes.set(key, write);
      await write;
      if (writes.get(key) === write) writes.delete(key);
    },
    refreshTags: async () => ready,
    // With `Infinity`, Next.js leaves the tags of paths to `get`.
    getExpiration: async () => Infinity,
    updateTags: async (updated, durations) => tags.update(updated, durations),
  };
}

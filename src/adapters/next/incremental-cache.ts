/** Handler for `cacheHandler`: pages, route handlers, `fetch` and `unstable_cache`. */
import { isBuild } from '../../live/discovery/build.ts';
import { onDemandOf } from './on-demand.ts';
import { ReplacedPages } from './replaced-pages.ts';
import { sizedCache } from './sized-cache.ts';
import type { Durations, SharedTags } from './shared-tags.ts';
import { nowMs } from './tag-table.ts';

type CachedValue = {
  readonly kind: string;
  readonly headers?: Readonly<Record<string, unknown>>;
};

type IncrementalEntry = {
  /** Null for a page that was not found. */
  readonly value: CachedValue | null;
  readonly lastModified: number;
  readonly cacheControl?: unknown;
};

type EntryContext = {
  readonly kind?: string;
  readonly tags?: readonly string[];
  readonly softTags?: readonly string[];
  readonly cacheControl?: unknown;
};

type IncrementalHandler = {
  get(key: string, context: EntryContext): Promise<IncrementalEntry | null>;
  set(key: string, value: CachedValue | null, context: EntryContext): Promise<void>;
  revalidateTag(
    tags: string | readonly string[],
    durations?: { readonly expire?: number | undefined },
  ): Promise<void>;
  resetRequestCache(): void;
};

/** Class for the option `cacheHandler` of Next.js, which creates an instance for each request. */
export type IncrementalHandlerClass = new (server: object) => IncrementalHandler;

export type ReadPrerendered = (
  server: object,
  key: string,
  context: EntryContext,
) => Promise<IncrementalEntry | null>;

interface StoredEntry extends IncrementalEntry {
  readonly tags: readonly string[];
  readonly startedMs: number;
}

export function createIncrementalHandler(
  tags: SharedTags,
  ready: Promise<void>,
  bytesMax: number,
  readPrerendered: ReadPrerendered,
): IncrementalHandlerClass {
  const entries = sizedCache<StoredEntry>(bytesMax);
  /** The pages of the build that were read. */
  const prerendered = new Set<string>();
  /** A replaced page must not return after an eviction or a restart. */
  let replaced: ReplacedPages;
  /** Next.js stores a served value again if its regeneration fails. */
  const served = new WeakMap<CachedValue, StoredEntry>();

  return class implements IncrementalHandler {
    readonly #server: object;
    readonly #createdMs = nowMs();
    /** Time of the first `get` of each key, because `set` lacks the start of the computation. */
    readonly #readMs = sizedCache<number>(READ_TIMES_BYTES_MAX);

    constructor(server: object) {
      this.#server = server;
      replaced ??= new ReplacedPages(isBuild() ? {} : server);
    }

    async get(key: string, context: EntryContext): Promise<IncrementalEntry | null> {
      await ready;
      if (this.#readMs.get(key) === undefined) this.#readMs.set(key, nowMs());
      // Next.js skips a page that it lacks here, so `set` wouldn't tell the other processes.
      if (onDemandOf(this.#server) === 'if-generated') await expire(tags, key);
      const entry = entries.get(key) ?? (await this.#load(key, context));
      if (entry === undefined) return null;
      const all = [...entry.tags, ...(context.tags ?? []), ...(context.softTags ?? [])];
      const freshness = tags.freshness([...all, tagOf(key)], entry.startedMs);
      if (freshness === 'expired') return null;
      const result = freshness === 'stale' ? markStale(entry) : entry;
      if (result.value !== null) served.set(result.value, entry);
      return result;
    }

    async set(key: string, value: CachedValue | null, context: EntryContext): Promise<void> {
      const startedMs = this.#readMs.get(key) ?? this.#createdMs;
      this.#readMs.delete(key);
      const computed = { value, startedMs, tags: context.tags ?? tagsOf(value) };
      const entry = (value && served.get(value)) ?? computed;
      entries.set(key, { ...entry, lastModified: nowMs(), cacheControl: context.cacheControl });
      if (prerendered.has(key)) replaced.add(key);
      if (entry === computed && onDemandOf(this.#server) === 'always') await expire(tags, key);
    }

    async revalidateTag(updated: string | readonly string[], durations?: Durations): Promise<void> {
      return tags.update(typeof updated === 'string' ? [updated] : updated, durations);
    }

    /** Keeps the times of reads, because their computations may still run. */
    resetRequestCache(): void {}

    async #load(key: string, context: EntryContext): Promise<StoredEntry | undefined> {
      if (!PAGE_KINDS.has(context.kind) || replaced.has(key)) return undefined;
      const page = await readPrerendered(this.#server, key, context);
      if (page === null || replaced.has(key)) return entries.get(key);
      // The page counts as older than every update, because file times come from another clock.
      const entry = { ...page, tags: tagsOf(page.value), startedMs: 0 };
      prerendered.add(key);
      if (!tags.knowsUpdatesSince(page.lastModified)) return undefined;
      entries.set(key, entry);
      return entry;
    }
  };
}

/** Expires one entry in all processes, for `res.revalidate()`. */
async function expire(tags: SharedTags, key: string): Promise<void> {
  return tags.update([tagOf(key)]);
}

/** Pages Router pages have no other tag. */
function tagOf(key: string): string {
  return `hearsay/next/key/${key}`;
}

function tagsOf(value: CachedValue | null): string[] {
  const header = value?.headers?.[TAGS_HEADER];
  return typeof header === 'string' ? header.split(',') : [];
}

/** Data is stale by its age. A page needs a tag, because its lifetime can be unlimited. */
function markStale(entry: StoredEntry): StoredEntry {
  const { value, tags } = entry;
  if (value?.headers === undefined) return { ...entry, lastModified: Number.MIN_SAFE_INTEGER };
  const headers = { ...value.headers, [TAGS_HEADER]: [...tags, STALE_TAG].join(',') };
  return { ...entry, value: { ...value, headers } };
}

/** Registered with Next.js as always stale. */
export const STALE_TAG = 'hearsay/next/stale';
const TAGS_HEADER = 'x-next-cache-tags';
const PAGE_KINDS = new Set<unknown>(['APP_PAGE', 'APP_ROUTE', 'PAGES']);
/** Some 10,000 keys. The handler for images lasts as long as the process. */
const READ_TIMES_BYTES_MAX = 2 ** 20;

/** Cache handlers for Next.js. Each process has its own cache, and updated tags reach all. */
import { badArgument, checkCount } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { SILENT } from '../../core/logger.ts';
import { withoutErrors } from '../../cluster/events/logger.ts';
import { isBuild } from '../../live/discovery/build.ts';
import type { LiveCluster } from '../../live/live-cluster.ts';
import { sharedNode } from '../../live/shared-node.ts';
import type { ShareOptions } from '../../live/share-options.ts';
import type { Role } from '../../membership/trust/certificate.ts';
import { createIncrementalHandler, type IncrementalHandlerClass } from './incremental-cache.ts';
import { checkVersion, installedVersion, readPrerendered } from './next-internals.ts';
import { SharedTags } from './shared-tags.ts';
import { stayJoined } from './stay-joined.ts';
import { checkRole } from './update-sender.ts';
import { createUseCacheHandler, type UseCacheHandler } from './use-cache-handler.ts';

/** Options for {@link createCacheHandler}. */
export interface CacheHandlerOptions extends ShareOptions {
  /** Memory limit for each of the two caches, in bytes. Default: 50 MiB. */
  readonly cacheBytesMax?: number | undefined;
}

/**
 * Class for the Next.js `cacheHandler` option. Its static methods let you use it in `cacheHandlers`
 * too.
 */
export interface CacheHandler extends IncrementalHandlerClass, UseCacheHandler {
  /**
   * Resolves to this process's node, or to undefined during a build or while it's not in a cluster.
   */
  getCluster(): Promise<Cluster | undefined>;
}

/**
 * Creates a Next.js cache handler that makes `revalidateTag` and `revalidatePath` reach all
 * processes.
 *
 * It joins the cluster like `shareCluster`, and uses the same node. It doesn't join during a build.
 * Later calls return the first handler, because Next.js loads a module once per bundle.
 *
 * @throws UsageError if an option is invalid, Next.js is too old, or the role forbids tag updates
 */
export function createCacheHandler(options: CacheHandlerOptions = {}): CacheHandler {
  if (typeof options !== 'object' || options === null || 'signal' in options) {
    throw badArgument('createCacheHandler', 'pass joinCluster options, without signal');
  }
  const globals = globalThis as Record<symbol, CacheHandler | undefined>;
  return (globals[Symbol.for('hearsay/next')] ??= start(options));
}

function start({ cacheBytesMax = CACHE_BYTES_MAX, ...options }: CacheHandlerOptions): CacheHandler {
  const { logger = { ...SILENT, warn: console.warn, error: console.error } } = options;
  checkCount('createCacheHandler: cacheBytesMax', cacheBytesMax, 0);
  const log = withoutErrors(logger);
  checkVersion(installedVersion(), log);
  // The first process of a site must start before its requests stop waiting.
  const shared = isBuild() ? undefined : sharedNode(options, { startsAlone: 'always', logger });
  const node = shared?.node;
  const role = node && roleOf(node);
  if (role !== undefined) checkRole(role);
  const tags = new SharedTags(log);
  const ready = shared ? stayJoined(shared, tags, log) : Promise.resolve();
  return Object.assign(
    createIncrementalHandler(tags, ready, cacheBytesMax, readPrerendered),
    createUseCacheHandler(tags, ready, cacheBytesMax),
    {
      async getCluster() {
        await ready;
        return node?.cluster['isUsable'] ? node.cluster : undefined;
      },
    },
  );
}

function roleOf({ credentials }: LiveCluster): Role | undefined {
  try {
    credentials.load();
  } catch {
    // The join reports a missing or expired certificate, and tries again.
  }
  return credentials.grant?.role;
}

/** The default of Next.js for its own caches. */
const CACHE_BYTES_MAX = 50 * 2 ** 20;

/** Everything that depends on Next.js beyond the interfaces of its handlers. */
import { createRequire } from 'node:module';
import type { Logger } from '../../cluster/events/logger.ts';
import { badArgument } from '../../core/arguments.ts';
import { STALE_TAG } from './incremental-cache.ts';
import type { IncrementalHandlerClass, ReadPrerendered } from './incremental-cache.ts';

/** Returns undefined without Next.js, as in a unit test of an application. */
export function installedVersion(): string | undefined {
  try {
    return (createRequire(import.meta.url)('next/package.json') as { version: string }).version;
  } catch {
    return undefined;
  }
}

/** @throws UsageError BAD_OPTION before Next.js 16, which would serve outdated pages */
export function checkVersion(version: string | undefined, logger: Pick<Logger, 'warn'>): void {
  if (version === undefined) return;
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const advice = 'install Next.js 16.4 or newer';
  if (major < 16) {
    throw badArgument('createCacheHandler', `Next.js ${version} is not supported: ${advice}`);
  }
  if (major === 16 && minor < 4)
    logger.warn(`hearsay/next: Next.js ${version} is untested: ${advice}`);
}

let fileSystemCache: Promise<IncrementalHandlerClass> | undefined;

/** Reads a page of the build with the default handler of Next.js. Writes nothing. */
export const readPrerendered: ReadPrerendered = async (server, key, context) => {
  const Reader = await (fileSystemCache ??= load());
  return new Reader({ ...server, flushToDisk: false, maxMemoryCacheSize: 0 }).get(key, context);
};

/** The paths are literals, so that Next.js copies the modules into standalone output. */
async function load(): Promise<IncrementalHandlerClass> {
  const [{ tagsManifest }, { default: exported }] = await Promise.all([
    import('next/dist/server/lib/incremental-cache/tags-manifest.external.js'),
    import('next/dist/server/lib/incremental-cache/file-system-cache.js'),
  ]);
  tagsManifest.set(STALE_TAG, { stale: Infinity });
  // A bundler unwraps the default export, Node.js does not.
  return ((exported as { default?: unknown }).default ?? exported) as IncrementalHandlerClass;
}

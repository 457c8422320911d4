/** Everything that depends on Next.js beyond the interfaces of its handlers. */
import { STALE_TAG } from './incremental-cache.ts';
import type { IncrementalHandlerClass, ReadPrerendered } from './incremental-cache.ts';

/** False in a build and in the workers of `next dev`, which also load the handlers. */
export function isServer(): boolean {
  const { env } = process;
  return env['NEXT_PHASE'] !== 'phase-production-build' && env['IS_NEXT_WORKER'] !== 'true';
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

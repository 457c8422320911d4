/** Internal modules of Next.js, which is not installed in this project. Both are CommonJS. */
declare module 'next/dist/server/lib/incremental-cache/file-system-cache.js' {
  const exported: unknown;
  export default exported;
}

declare module 'next/dist/server/lib/incremental-cache/tags-manifest.external.js' {
  export const tagsManifest: Map<string, { stale?: number }>;
}

import { fileURLToPath } from 'node:url';

const handler = fileURLToPath(new URL('cache.mjs', import.meta.url));

// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default {
  cacheHandler: handler,
  cacheHandlers: { default: handler, remote: handler },
  serverExternalPackages: ['hearsay'],
  cacheComponents: true,
  // Prevents requests to the internet.
  experimental: { agentUpgrade: false },
  output: 'standalone',
  outputFileTracingRoot: fileURLToPath(new URL('.', import.meta.url)),
};

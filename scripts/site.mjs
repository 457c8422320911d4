// `npm run site`: builds the manual and the playground into site/dist/, for any web server.
// `-- --serve [--port 4173]` also serves it. `-- --base /hearsay/` builds it for a sub-path.
import { posix } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureBuilt, ensureInstalled, requireNode } from './checkout.mjs';

const { values } = parseArgs({
  options: {
    serve: { type: 'boolean' },
    port: { type: 'string', default: '4173' },
    base: { type: 'string', default: '/' },
  },
});
requireNode();
ensureInstalled();
ensureBuilt();
ensureInstalled('site');

const base = posix.join('/', values.base, '/');
const { buildSite } = await import('../site/build.mjs');
const outDir = await buildSite(base);
if (values.serve) {
  const { preview } = await import('vite');
  const { resolvedUrls } = await preview({
    configFile: false,
    appType: 'mpa',
    base,
    build: { outDir },
    preview: { host: '127.0.0.1', port: Number(values.port) },
  });
  process.stdout.write(`The site is at ${resolvedUrls.local[0]}\n`);
} else process.stdout.write('The site is in site/dist/. To read it: npm run site -- --serve\n');

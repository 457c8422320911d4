// `npm run web`: builds the pages of web/ into dist/web/. `npm run web -- dashboard` serves one of
// them and reloads it after each change; `--agent URL` is where its requests go.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { build, createServer } from 'vite';
import { root } from './checkout.mjs';
import { licences } from './licences.mjs';

const PAGES = { dashboard: ['index.html'], playground: ['index.html', 'own.html'] };
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { agent: { type: 'string', default: 'http://127.0.0.1:7981' } },
});

const [app] = positionals;
if (app === undefined) for (const name of Object.keys(PAGES)) await build(configOf(name));
else {
  // Written as an object, it keeps the `Host` header, which the agent compares with `Origin`.
  const agent = { target: values.agent };
  const proxy = { '/v1': agent, '/metrics': agent };
  const server = await createServer({ ...configOf(app), server: { proxy }, logLevel: 'info' });
  await server.listen();
  server.printUrls();
}

function configOf(name) {
  return {
    configFile: false,
    root: join(root, 'web', name),
    base: './', // Works in any folder of any server.
    logLevel: 'warn',
    oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
    define: { 'import.meta.env.VITE_VERSION': JSON.stringify(version) },
    worker: { format: 'es', plugins: () => [workerLicences()] },
    build: {
      outDir: join(root, 'dist', 'web', name),
      emptyOutDir: true,
      target: 'es2025',
      license: { fileName: 'LICENSES.md' },
      rolldownOptions: { input: PAGES[name].map((page) => join(root, 'web', name, page)) },
    },
  };
}

/** Vite's own list of licences doesn't cover workers. */
function workerLicences() {
  return {
    name: 'worker-licences',
    generateBundle(_, bundle) {
      const source = licences(Object.values(bundle).flatMap(({ moduleIds = [] }) => moduleIds));
      if (source !== '') this.emitFile({ type: 'asset', name: 'LICENSES.txt', source });
    },
  };
}

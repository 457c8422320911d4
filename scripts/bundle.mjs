// Writes dist/bundle/, the code of the package, in three forms:
//
// 1. ES modules, for the library and the commands. Each module is in one chunk, so all import paths
//    share their classes.
// 2. CommonJS, for loaders that can neither require nor import an ES module, such as jest's.
// 3. The agent as one script, which `src/cli/code-cache.ts` can cache.
//
// The code is readable: it keeps its names, and a comment names the source file of each module.
import { appendFileSync, copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { build } from 'rolldown';
import { agentGroups, chunkGroups, chunkName } from './bundle/chunks.mjs';
import { bundle, dist, fileOf } from './bundle/paths.mjs';
import {
  LATER,
  builtInsWithoutRequire,
  laterImports,
  oneFile,
  plainRequire,
  relativePaths,
} from './bundle/plugins.mjs';
import { sourceNames, traceHint, usedPartsOfZod } from './bundle/plugins.mjs';
import { checkReplacements } from './bundle/replacements.mjs';
import { root } from './checkout.mjs';
import { entryPoints } from './entry-points.mjs';
import { licences } from './licences.mjs';

/** Modules that are started by their path, as a process or in a worker. */
const STARTED = [
  'entries/program',
  'lab/cli/live/agent-program',
  'lab/cli/own/demo-process',
  'lab/cli/own/worker',
  'lab/studies/membership/detect',
  'lab/pool/worker',
  'lab/pool/run-all',
];
/**
 * Packages that are bundled instead of installed, so they belong in `devDependencies`.
 * `@noble/hashes`, `@exodus/bytes` and `d3-dsv` have no CommonJS build, and the others are slow to
 * load file by file.
 */
const BUNDLED = [
  '@exodus/bytes',
  '@hono/node-server',
  '@noble/hashes',
  'commander',
  'd3-dsv',
  'eventsource-parser',
  'hono',
  'lru-cache',
  'zod',
];
const COMMON_JS = { format: 'cjs', dynamicImportInCjs: false, strict: true };

rmSync(bundle, { recursive: true, force: true });
const { output: chunks } = await writeBundle(
  [...entryPoints, ...STARTED, ...LATER],
  { format: 'esm', ...inChunks('js') },
  laterImports(),
  builtInsWithoutRequire(),
);
await writeBundle(entryPoints, { ...COMMON_JS, ...inChunks('cjs'), postFooter: traceHint });
await writeBundle(
  ['cli/agent/agent-script'],
  {
    ...COMMON_JS,
    entryFileNames: 'agent-script.cjs',
    chunkFileNames: '[name].part',
    codeSplitting: { groups: agentGroups },
  },
  oneFile(),
);
checkReplacements();
const { output: widthChunks } = await build({
  cwd: root,
  input: 'string-width',
  output: { ...COMMON_JS, file: join(bundle, 'string-width.cjs'), comments: false },
});
for (const name of ['vega.js', 'LICENSES.txt'])
  copyFileSync(join(dist, 'lab', 'cli', 'charts', name), join(bundle, name));
const modules = [...chunks, ...widthChunks].flatMap((chunk) => chunk.moduleIds);
appendFileSync(join(bundle, 'LICENSES.txt'), licences(modules));
// A plain `require`, because the bundlers of users do not follow `createRequire`.
writeFileSync(join(bundle, 'load-yaml.cjs'), `exports.loadYaml = () => require('yaml');\n`);
writeFileSync(
  join(bundle, 'load-string-width.cjs'),
  `exports.loadStringWidth = () => require('./string-width.cjs');\n`,
);

function inChunks(extension) {
  return {
    entryFileNames: `[name].${extension}`,
    chunkFileNames: (chunk) => `${chunkName(chunk)}.${extension}`,
    codeSplitting: { groups: chunkGroups },
  };
}

function writeBundle(paths, output, ...plugins) {
  // `hono/route` only understands the requests of the application's own copy of Hono.
  const isBundled = (name) =>
    name !== 'hono/route' && BUNDLED.some((one) => `${name}/`.startsWith(`${one}/`));
  const isContained = (name) => name.startsWith('.') || isAbsolute(name) || isBundled(name);
  return build({
    cwd: root,
    input: Object.fromEntries(paths.map((path) => [path, fileOf(path)])),
    platform: 'node',
    external: (name) => !isContained(name),
    plugins: [...plugins, plainRequire(), usedPartsOfZod(), relativePaths(), sourceNames()],
    output: {
      ...output,
      dir: bundle,
      keepNames: true,
      minifyInternalExports: false,
      // V8 keeps the text in its heap. Comments would add 7 % to the heap of `import 'hearsay'`.
      comments: false,
      charset: 'ascii', // One other character doubles the size of a text.
    },
  });
}

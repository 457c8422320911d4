// Writes dist/bundle/, the code of the package: the compiled files, joined into chunks, because
// Node.js loads a few large files faster than many small ones. Each module is in one chunk, so all
// import paths share their classes. The code is readable: it keeps its names, and a comment names
// the source file of each module.
import {
  appendFileSync,
  copyFileSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative } from 'node:path';
import { build } from 'rolldown';
import { root } from './checkout.mjs';
import { entryPoints } from './entry-points.mjs';
import { licences } from './licences.mjs';

/** Modules that are started by their path, as a process or in a worker. */
const STARTED = [
  'entries/program',
  'lab/cli/live/agent-program',
  'lab/cli/own/demo-process',
  'lab/cli/own/worker',
  'lab/membership/detect',
  'lab/pool/worker',
  'lab/pool/run-all',
];
/** Modules that `hearsay` imports at their first use. */
const LATER = [
  'systems/cassandra/live/read-members',
  'systems/redis-cluster/live/read-members',
  'systems/serf/live/read-members',
  'systems/serf/live/start-node',
];
/** Modules that are not joined with others, and the files that replace them. */
const APART = { 'vega.js': 'vega.js', 'load-yaml.js': 'load-yaml.cjs', 'later.cjs': 'later.cjs' };
/**
 * Packages that are bundled instead of installed, so they belong in `devDependencies`. zod is slow
 * to load in full, and `@noble/hashes` has no CommonJS build.
 */
const BUNDLED = /^(zod|@noble\/hashes)(\/|$)/;

const dist = join(root, 'dist');
const bundle = join(dist, 'bundle');
/** A module's path in dist/, without the extension. */
const pathOf = (file) => between(dist, file).replace(/\.js$/, '');

/**
 * The chunks that `import 'hearsay'` loads, lowest first, with their folders. They are few, because
 * Node.js takes time for each file, however small. Other modules share a chunk if the same
 * programs load them. The errors are apart, because the client needs nothing else of the core.
 */
const CHUNKS = {
  'core/errors': ['core/errors'],
  core: ['core'],
  // The program needs only these to show its help.
  'live/version': ['live/version', 'live/discovery/variables'],
  membership: ['membership'],
  cluster: ['features', 'cluster'],
  'live/net': ['live/net'],
  live: ['live', 'systems'],
};
const MAIN_MODULES = modulesOf(join(dist, 'entries', 'hearsay.js'));

rmSync(bundle, { recursive: true, force: true });
await writeBundle([...entryPoints, ...STARTED, ...LATER], 'js', { format: 'esm' }, laterImports());
// For loaders that can neither require nor import an ES module, such as that of jest.
const commonJs = { format: 'cjs', dynamicImportInCjs: false, strict: true, postFooter: traceHint };
const { output: chunks } = await writeBundle(entryPoints, 'cjs', commonJs);
for (const name of ['vega.js', 'LICENSES.txt'])
  copyFileSync(join(dist, 'lab', 'cli', 'charts', name), join(bundle, name));
appendFileSync(join(bundle, 'LICENSES.txt'), licences(chunks.flatMap((chunk) => chunk.moduleIds)));
// A plain `require`, because the bundlers of users do not follow `createRequire`.
writeFileSync(join(bundle, 'load-yaml.cjs'), `exports.loadYaml = () => require('yaml');\n`);

function writeBundle(paths, extension, output, ...plugins) {
  const isContained = (name) => name.startsWith('.') || isAbsolute(name) || BUNDLED.test(name);
  return build({
    cwd: root,
    input: Object.fromEntries(paths.map((path) => [path, join(dist, `${path}.js`)])),
    platform: 'node',
    external: (name) => !isContained(name),
    plugins: [...plugins, usedPartsOfZod(), relativePaths(), sourceNames()],
    output: {
      ...output,
      dir: bundle,
      entryFileNames: `[name].${extension}`,
      chunkFileNames: (chunk) => `${chunkName(chunk)}.${extension}`,
      codeSplitting: {
        groups: [
          { name: 'zod', test: /node_modules.zod/ },
          ...Object.entries(CHUNKS).map(chunkGroup),
        ],
      },
      keepNames: true,
      minifyInternalExports: false,
      // V8 keeps the text in its heap. Comments would add 7 % to the heap of `import 'hearsay'`.
      comments: false,
      charset: 'ascii', // One other character doubles the size of a text.
    },
  });
}

/** A compiled file, and all that it imports statically. */
function modulesOf(entry) {
  const files = new Set([entry]);
  for (const file of files) {
    const imports = readFileSync(file, 'utf8').matchAll(/^(?:im|ex)port .* from ['"](\..*)['"]/gm);
    for (const [, path] of imports) files.add(join(dirname(file), path));
  }
  return files;
}

function chunkGroup([name, folders]) {
  const isIn = (file) => folders.some((folder) => `${pathOf(file)}/`.startsWith(`${folder}/`));
  return { name, test: (file) => MAIN_MODULES.has(file) && isIn(file) };
}

/** Names another chunk after the module that is imported by its path, or after its main folder. */
function chunkName({ facadeModuleId, moduleIds, name }) {
  const own = moduleIds.filter((file) => file.startsWith(dist));
  if (own.length === 0 || name in CHUNKS) return name;
  return facadeModuleId ? pathOf(facadeModuleId) : mainPath(own);
}

/** The longest path that has most of the code of these files; at least a top folder. */
function mainPath(files, depth = 1) {
  const bytes = new Map();
  for (const file of files) {
    const path = pathOf(file).split('/').slice(0, depth).join('/');
    bytes.set(path, (bytes.get(path) ?? 0) + statSync(file).size);
  }
  const [[path, most]] = [...bytes].toSorted(([, a], [, b]) => b - a);
  const isMost = most > 0.7 * [...bytes.values()].reduce((sum, size) => sum + size);
  if (!isMost) return depth === 1 ? path : undefined;
  return path.split('/').length < depth ? path : (mainPath(files, depth + 1) ?? path);
}

/** Lets the bundle leave out most of zod, which has about 100 files and 64 languages. */
function usedPartsOfZod() {
  const whole = "import { z } from 'zod'";
  const handler = (code) => code.replace(whole, "import * as z from 'zod'");
  return { name: 'used-parts-of-zod', transform: { filter: { code: whole }, handler } };
}

/** Names the source file in the comment above the code of each module. */
function sourceNames() {
  return {
    name: 'source-names',
    renderChunk: (code) => code.replaceAll(/^\/\/ dist\/(.*)\.js$/gm, '// src/$1.ts'),
  };
}

/**
 * Loads the modules of `LATER` through later.cjs. With `import()`, the bundler of a user would
 * write several files, or refuse to write one. It keeps the target of a `require` in the same file.
 * `import()` remains for hosts that turn off `require` of ES modules.
 */
function laterImports() {
  const text = `async function load(path, required) {
  try {
    return required();
  } catch (error) {
    if (error.code !== 'ERR_REQUIRE_ESM') throw error;
    return import(/* webpackIgnore: true */ /* @vite-ignore */ path);
  }
}
${LATER.map(loaderOf).join('')}`;
  return {
    name: 'later-imports',
    transform(code, file) {
      const changed = code.replaceAll(/\bimport\(['"](\..*?)['"]\)/g, (call, name) => {
        const path = pathOf(join(dirname(file), name));
        return LATER.includes(path) ? `later['${path}']()` : call;
      });
      return changed === code ? null : `import later from './later.cjs';\n${changed}`;
    },
    writeBundle: () => writeFileSync(join(bundle, 'later.cjs'), text),
  };
}

/** A file tracer, as in Next.js, may select this form although Node.js will select the other. */
function traceHint({ isEntry, name }) {
  if (!isEntry) return '';
  const hint = `() => require.resolve('./${basename(name)}.js');`;
  return `// Makes file tracers copy the form that Node.js loads.\n${hint}`;
}

function loaderOf(path) {
  const file = `'./${path}.js'`;
  return `exports['${path}'] = () =>\n  load(${file}, () => require(${file}));\n`;
}

/** Keeps relative paths correct: those of `APART`, and `new URL('../…', import.meta.url)`. */
function relativePaths() {
  return {
    name: 'relative-paths',
    resolveId(name) {
      const file = APART[basename(name)];
      return file && { id: `<bundle>/${file}`, external: true };
    },
    transform: {
      filter: { code: 'import.meta.url' },
      // A path within dist/ then leads into the bundle.
      handler: (code, file) =>
        code.replaceAll(/(?<=new URL\(['`])(?:\.\.?\/)+/g, (steps) => {
          const folder = join(dirname(file), steps).replace(dist, () => bundle);
          return `<bundle>/${between(bundle, folder)}/`;
        }),
    },
    renderChunk: (code, { fileName }) =>
      code.replaceAll('<bundle>', between(dirname(join(bundle, fileName)), bundle)),
  };
}

function between(from, to) {
  return relative(from, to).replaceAll('\\', '/') || '.';
}

// The changes that bundling makes to the code. A change that finds nothing fails the build.
import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { between, bundle, dist, pathOf } from './paths.mjs';
import { expected, noteFound, replacer } from './replacements.mjs';

/** Modules that `hearsay` imports at their first use. */
export const LATER = [
  'systems/cassandra/live/read-members',
  'systems/redis-cluster/live/read-members',
  'systems/serf/live/read-members',
  'systems/serf/live/start-node',
];
/** Modules that are not joined with others, and the files that replace them. */
const APART = {
  'vega.js': 'vega.js',
  'load-yaml.js': 'load-yaml.cjs',
  'load-string-width.js': 'load-string-width.cjs',
  'later.cjs': 'later.cjs',
};

/**
 * Puts all CommonJS chunks into the entry's file, so that `import()` defers their evaluation but
 * reads no file. Without chunks, the bundler would wrap every module, which is a fifth slower.
 */
export function oneFile() {
  return {
    name: 'one-file',
    generateBundle(_, files) {
      const entry = Object.values(files).find(({ isEntry }) => isEntry);
      const parts = Object.values(files).map(
        ({ code, fileName }) => `'./${fileName}': function (exports, require) {\n${code}\n},\n`,
      );
      // `loadScript` expects the wrapper in the file.
      entry.code = `(function (exports, require, __filename) {
const parts = {\n${parts.join('')}};
const loaded = {};
function load(name) {
  if (!Object.hasOwn(parts, name)) return require(name);
  if (!Object.hasOwn(loaded, name)) parts[name]((loaded[name] = {}), load);
  return loaded[name];
}
Object.assign(exports, load('./${entry.fileName}'));
})
`;
      for (const name of Object.keys(files)) if (name !== entry.fileName) delete files[name];
    },
  };
}

/** Lets the bundler follow a module's own `require`. Its target is still evaluated on first use. */
export function plainRequire() {
  const handler = replacer('plain-require', 'const require = createRequire(import.meta.url);', '');
  return { name: 'plain-require', transform: { filter: { code: 'createRequire' }, handler } };
}

/**
 * Lets bundled CommonJS packages load built-in modules without `require`. Otherwise the shared
 * runtime would create one from `import.meta.url`, which a user's CommonJS bundle doesn't have.
 */
export function builtInsWithoutRequire() {
  const call = /\brequire(?=\(['"]node:)/g;
  const handler = replacer('built-ins', call, 'globalThis.process.getBuiltinModule');
  return { name: 'built-ins', transform: { filter: { id: /node_modules/ }, handler } };
}

/** Lets the bundle leave out most of zod, which has about 100 files and 64 languages. */
export function usedPartsOfZod() {
  const whole = "import { z } from 'zod'";
  const replace = replacer('used-parts-of-zod', whole, "import * as z from 'zod'");
  const handler = (code, file) => {
    // One module that imports it in another way would bring all of it back.
    if (!code.includes(whole)) throw new Error(`${file}: write \`${whole}\``);
    return replace(code);
  };
  const filter = { code: /^import .* from ['"]zod['"]/m, id: { exclude: /node_modules/ } };
  return { name: 'used-parts-of-zod', transform: { filter, handler } };
}

/** Names the source file in the comment above the code of each module. */
export function sourceNames() {
  return {
    name: 'source-names',
    renderChunk: replacer('source-names', /^\/\/ dist\/(.*)\.js$/gm, '// src/$1.ts'),
  };
}

/**
 * Loads the modules of `LATER` through later.cjs. With `import()`, the bundler of a user would
 * write several files, or refuse to write one. It keeps the target of a `require` in the same file.
 * `import()` remains for hosts that turn off `require` of ES modules.
 */
export function laterImports() {
  const text = `async function load(path, required) {
  try {
    return required();
  } catch (error) {
    if (error.code !== 'ERR_REQUIRE_ESM') throw error;
    return import(/* webpackIgnore: true */ /* @vite-ignore */ path);
  }
}
${LATER.map(loaderOf).join('')}`;
  for (const path of LATER) expected('later-imports', path);
  return {
    name: 'later-imports',
    transform(code, file) {
      const changed = code.replaceAll(/\bimport\(['"](\..*?)['"]\)/g, (call, name) => {
        const path = pathOf(join(dirname(file), name));
        if (!LATER.includes(path)) return call;
        noteFound('later-imports', path);
        return `later['${path}']()`;
      });
      return changed === code ? null : `import later from './later.cjs';\n${changed}`;
    },
    writeBundle: () => writeFileSync(join(bundle, 'later.cjs'), text),
  };
}

/** A file tracer, as in Next.js, may select this form although Node.js will select the other. */
export function traceHint({ isEntry, name }) {
  if (!isEntry) return '';
  const hint = `() => require.resolve('./${basename(name)}.js');`;
  return `// Makes file tracers copy the form that Node.js loads.\n${hint}`;
}

function loaderOf(path) {
  const file = `'./${path}.js'`;
  return `exports['${path}'] = () =>\n  load(${file}, () => require(${file}));\n`;
}

/** Keeps relative paths correct: those of `APART`, and `new URL('../…', import.meta.url)`. */
export function relativePaths() {
  for (const name of Object.keys(APART)) expected('relative-paths', name);
  // A path within dist/ then leads into the bundle.
  const handler = replacer('relative-paths', /(?<=new URL\(['`])(?:\.\.?\/)+/g, (steps, file) => {
    const folder = join(dirname(file), steps).replace(dist, () => bundle);
    return `<bundle>/${between(bundle, folder)}/`;
  });
  return {
    name: 'relative-paths',
    resolveId(name) {
      const file = APART[basename(name)];
      if (file === undefined) return undefined;
      noteFound('relative-paths', basename(name));
      return { id: `<bundle>/${file}`, external: true };
    },
    transform: { filter: { code: 'import.meta.url' }, handler },
    renderChunk: (code, { fileName }) =>
      code.replaceAll('<bundle>', between(dirname(join(bundle, fileName)), bundle)),
  };
}

// Writes dist/bundle/, the code of the package: the compiled files, joined and minified. Each
// module is in one chunk, so all import paths share their classes.
import { copyFileSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';
import { build } from 'rolldown';
import { root } from './checkout.mjs';
import { entryPoints } from './entry-points.mjs';

/** Modules that are started by their path, as a process or in a worker. */
const STARTED = [
  'entries/program',
  'lab/cli/live/agent-program',
  'lab/membership/detect',
  'lab/scenario/measure-scenario',
];
/** Characters after which a line ends at the next statement: about two rows of a terminal. */
const LINE_LENGTH = 160;

const dist = join(root, 'dist');
const bundle = join(dist, 'bundle');
const keepNames = { function: true, class: true }; // For stack traces.

await build({
  input: Object.fromEntries(
    [...entryPoints, ...STARTED].map((path) => [path, join(dist, `${path}.js`)]),
  ),
  platform: 'node',
  external: (name) => name === './vega.js' || !(name.startsWith('.') || isAbsolute(name)),
  makeAbsoluteExternalsRelative: false,
  plugins: [lazyYaml(), relativeUrls(), shortLines()],
  output: {
    dir: bundle,
    cleanDir: true,
    chunkFileNames: '[name].js',
    comments: false,
    keepNames: true,
    minify: { compress: { keepNames, target: 'es2023' }, mangle: { keepNames } },
  },
});
for (const name of ['vega.js', 'LICENSES.txt'])
  copyFileSync(join(dist, 'lab', 'cli', 'charts', name), join(bundle, name));

/** Replaces load-yaml.js by a plain `require`, because bundlers do not follow `createRequire`. */
function lazyYaml() {
  const id = './load-yaml.cjs';
  return {
    name: 'lazy-yaml',
    resolveId: { filter: { id: /\/load-yaml\.js$/ }, handler: () => ({ id, external: true }) },
    writeBundle: () =>
      writeFileSync(join(bundle, id), `exports.loadYaml = () => require('yaml');\n`),
  };
}

/** Corrects `new URL('../…', import.meta.url)`. A path within dist/ then leads into the bundle. */
function relativeUrls() {
  const folders = [];
  return {
    name: 'relative-urls',
    transform: {
      filter: { code: 'import.meta.url' },
      handler: (code, file) =>
        code.replaceAll(/(?<=new URL\(['`])(?:\.\.?\/)+/g, (steps) => {
          folders.push(join(dirname(file), steps).replace(dist, () => bundle));
          return `__FOLDER_${folders.length - 1}__`;
        }),
    },
    renderChunk: (code, { fileName }) =>
      code.replaceAll(/__FOLDER_(\d+)__/g, (_, index) => {
        const steps = relative(dirname(join(bundle, fileName)), folders[index]);
        return `${steps.replaceAll('\\', '/') || '.'}/`;
      }),
  };
}

/** Breaks lines, because Node.js prints the whole line of an uncaught error. */
function shortLines() {
  return {
    name: 'short-lines',
    generateBundle(_, chunks) {
      for (const chunk of Object.values(chunks)) {
        const cuts = [0];
        for (const start of statementStarts(chunk)) {
          if (start - cuts.at(-1) > LINE_LENGTH) cuts.push(start);
        }
        chunk.code = cuts.map((cut, index) => chunk.code.slice(cut, cuts[index + 1])).join('\n');
      }
    },
  };
}

function statementStarts({ code, fileName }) {
  const starts = [];
  const add = ({ body }) => starts.push(...body.map(({ start }) => start));
  const visitor = new Visitor({ Program: add, BlockStatement: add, ClassBody: add });
  visitor.visit(parseSync(fileName, code).program);
  return starts.toSorted((a, b) => a - b);
}

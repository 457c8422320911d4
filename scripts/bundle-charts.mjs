// Replaces the compiled vega.js with a bundle that contains Vega and Vega-Lite, and writes their
// licences beside it. So users of the library install none of their packages.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { root } from './checkout.mjs';
import { licences } from './licences.mjs';

/** Packages for maps, layouts, fits, selections and data files. No chart uses them. */
const UNUSED = [
  'd3-dsv',
  'd3-geo',
  'topojson-client',
  'vega-crossfilter',
  'vega-force',
  'vega-geo',
  'vega-hierarchy',
  'vega-label',
  'vega-projection',
  'vega-regression',
  'vega-selections',
  'vega-voronoi',
  'vega-wordcloud',
];
const isUnused = (path) => UNUSED.some((name) => path.includes(join('node_modules', name, '/')));

const folder = join(root, 'dist', 'lab', 'cli', 'charts');
const file = join(folder, 'vega.js');
if (/from ['"]vega['"]/.test(readFileSync(file, 'utf8'))) {
  // `canvas` is optional, and only needed to draw without SVG.
  const bundle = await rolldown({
    input: file,
    platform: 'node',
    external: ['canvas'],
    shimMissingExports: true,
    plugins: [{ name: 'unused', load: (path) => (isUnused(path) ? 'export {};' : null) }],
  });
  const { output } = await bundle.write({ file, format: 'esm', minify: true });
  writeFileSync(join(folder, 'LICENSES.txt'), licences(output[0].moduleIds));
  rmSync(`${file}.map`, { force: true });
}

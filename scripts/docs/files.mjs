// Files of the checkout, for the scripts of the documentation.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { root } from '../checkout.mjs';

const foreign = /(^|\/)(node_modules|dist|\.git|\.cache|coverage)(\/|$)/;

export const read = (path) => readFileSync(join(root, path), 'utf8');

/** A module of the build: `compiled('core')` or `compiled('cli/exit-codes.js')`. */
export function compiled(path) {
  const file = path.endsWith('.js') ? path : `${path}/index.js`;
  return import(pathToFileURL(join(root, 'dist', file)).href);
}

/** A TypeScript module that isn't part of the build, such as a study in bench/. */
export async function bundled(path) {
  const file = join(root, '.cache', 'docs', `${path}.mjs`);
  await build({ cwd: root, input: path, platform: 'node', output: { file } });
  return import(pathToFileURL(file).href);
}

/** All Markdown files, in order. */
export function markdownFiles(folder = '') {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .flatMap((entry) => {
      const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
      if (foreign.test(path)) return [];
      if (entry.isDirectory()) return markdownFiles(path);
      return path.endsWith('.md') ? [path] : [];
    })
    .toSorted();
}

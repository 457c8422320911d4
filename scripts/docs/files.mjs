// Files of the checkout, for the scripts of the documentation.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../checkout.mjs';

const foreign = /(^|\/)(node_modules|dist|\.git|\.cache|coverage)(\/|$)/;

export const read = (path) => readFileSync(join(root, path), 'utf8');

/** A module of the build: `compiled('core')` or `compiled('cli/exit-codes.js')`. */
export function compiled(path) {
  const file = path.endsWith('.js') ? path : `${path}/index.js`;
  return import(pathToFileURL(join(root, 'dist', file)).href);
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
